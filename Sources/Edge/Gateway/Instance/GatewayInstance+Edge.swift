import Base
import ChatWire
import ClusterRequests
import HTTPWire
import Settings

// Connections of clients, independent of their protocol.
extension GatewayInstance {
    mutating func accept(_ connection: ConnectionID) {
        let isFull = connections.count >= settings.connectionsMaximum
        connections.insert(ClientConnection(settings), as: connection)
        exchanges.insert(HTTPSession(at: now.monotonic), as: connection)
        counters.connections = connections.count
        // A fenced node waits for the request, which may only ask whether it is alive.
        if isDraining, isFull {
            refuseBecauseStopping(connection)
        } else if isDraining {
            let due = now.monotonic + Self.requestWaitWhileStopping
            connections[connection]?.wakeAt = due
        } else if isFull {
            counters.limited += 1
            sendLast(status: 503, GatewayLimit.connections.report(settings), to: connection)
        } else if !admitsAddress(of: connection) {
            counters.limited += 1
            let report = GatewayLimit.connectionsPerAddress.report(settings)
            sendLast(status: 429, report, to: connection)
        }
        reschedule(connection)
    }

    /// How long a stopping node waits for a request's first bytes before it responds with 503.
    /// If nginx gets a 503 before it has sent its request, it tries the next node, and gives its
    /// client that node's body with the status 503, even if the call has succeeded.
    private static let requestWaitWhileStopping: Duration = .milliseconds(500)

    /// The start of a stop closes all earlier connections that have not sent a request.
    private func wasAcceptedWhileStopping(_ connection: ConnectionID) -> Bool {
        isDraining && exchanges[connection]?.exchange == 0
    }

    private mutating func refuseBecauseStopping(_ connection: ConnectionID) {
        var report = ErrorReport(isFenced ? GatewayFailure.noQuorum : .notReady)
        if !isFenced { report.message = "the server is stopping" }
        sendLast(status: 503, report, to: connection)
    }

    mutating func receive(_ bytes: Bytes, from connection: ConnectionID) {
        if wasAcceptedWhileStopping(connection) { return refuseBecauseStopping(connection) }
        if let fits = exchanges.update(connection, { $0.append(bytes) }) {
            guard fits else { return close(connection) }
            pumpRequests(connection)
            limitUnfinishedRequest(of: connection)
            reschedule(connection)
        } else {
            sockets.update(connection) { $0.decoder.append(bytes) }
            pumpSocket(connection)
        }
    }

    /// Removes all state of a connection.
    mutating func forget(_ connection: ConnectionID) {
        guard let state = connections[connection] else { return }
        if !sessions.suspended.contains(connection) { removeSession(connection) }
        if state.isOpen {
            counters.sessions -= 1
            traffic.sessionClosed(of: state.identity.user)
            if isAway(connection) { traffic.sessionsAway -= 1 }
        }
        if state.scheduled != nil { deadlines.cancel(connection) }
        connections.remove(connection)
        clients[connection] = nil
        waitingDownloads[connection] = nil
        shared.closed(connection)
        exchanges.remove(connection)
        sockets.remove(connection)
        receipts.sessions.closed(connection)
        counters.connections = connections.count
    }

    // MARK: - Sending

    /// Sends bytes. Small ones are copied into the connection's output; large ones are sent
    /// directly.
    mutating func send(_ bytes: Bytes, to connection: ConnectionID) {
        guard bytes.count > Self.copiedBytesMaximum else {
            return write(to: connection) { $0.writeRaw(bytes) }
        }
        flushOutput(of: connection)
        let now = now.monotonic
        let sent: Void? = connections.update(connection) { $0.backlog.send(bytes.count, at: now) }
        if sent != nil { emit(bytes, to: connection) }
    }

    /// Adds what `body` writes to the output, which `flushWritten` sends.
    mutating func write(
        _ kind: ClientConnection.OutputKind = .other, to connection: ConnectionID,
        _ body: (inout ByteWriter) -> Void
    ) {
        let now = now.monotonic
        let isNew = connections.update(connection) { $0.write(kind, at: now, body) }
        if isNew == true { written.append(connection) }
    }

    /// Sends the output of this turn, except for entries that can share a later write.
    mutating func flushWritten() {
        guard !written.isEmpty else { return }
        let (now, isBusy) = (now.monotonic, written.count >= DeferredOutput.socketsMinimum)
        for connection in written {
            if isBusy, !PollTable.owns(connection),
                connections.update(connection, { $0.deferOutput(at: now) }) == true
            {
                deferredOutput.add(connection, at: now)
            } else {
                flushOutput(of: connection)
            }
        }
        written.removeAll(keepingCapacity: true)
    }

    /// Sends the output that has been written so far.
    mutating func flushOutput(of connection: ConnectionID) {
        let now = now.monotonic
        guard let bytes = connections.update(connection, { $0.takeOutput(at: now) }) ?? nil else {
            return
        }
        emit(bytes, to: connection)
    }

    private mutating func emit(_ bytes: Bytes, to connection: ConnectionID) {
        if PollTable.owns(connection) {
            polls.append(bytes, to: connection)
        } else {
            directives.append(.send(connection, bytes))
        }
    }

    static let copiedBytesMaximum = 4 << 10

    /// Closes a connection after everything written to it has been sent, or ends a suspended
    /// session.
    mutating func close(_ connection: ConnectionID) {
        guard connections.contains(connection) else { return removeSession(connection) }
        flushOutput(of: connection)
        forget(connection)
        if PollTable.owns(connection) {
            polls.wake(connection)
        } else {
            directives.append(.close(connection))
        }
    }

    mutating func backlogChanged(_ connection: ConnectionID, queuedBytes: Int) {
        connections[connection]?.backlog.report(queued: queuedBytes, at: now.monotonic)
        guard connections[connection]?.isOpen == true else {
            return continueDownload(on: connection)
        }
        if queuedBytes > settings.connectionQueueBytesMaximum {
            return closeSocket(connection, .tooSlow)
        }
        continueSending(connection)
    }

    /// Continues with pushes and requests that waited for the socket.
    mutating func continueSending(_ connection: ConnectionID) {
        flushPushes(to: connection)
        pumpFrames(connection)
    }

    /// Sets a timer to continue soon. If the socket takes everything at once, no report follows
    /// that would do this.
    mutating func wakeSoon(_ connection: ConnectionID) {
        // If bytes are waiting, a report will follow.
        guard let state = connections[connection], state.isOpen, state.backlog.reported == 0 else {
            return
        }
        connections[connection]?.wakeAt = now.monotonic + Self.wakeDelay
        reschedule(connection)
    }

    private static let wakeDelay: Duration = .milliseconds(5)

    // MARK: - Deadlines

    /// Must be called where a deadline may have become earlier. A later one needs no call: the
    /// timer fires too early and is set again. So the busy path never has to call this.
    mutating func reschedule(_ connection: ConnectionID) {
        guard var due = deadline(of: connection),
            let scheduled = connections.update(connection, { $0.scheduled })
        else { return }
        if let scheduled, scheduled <= due { return }
        // A far deadline has nearly always moved by then, so many are checked in one turn.
        if due.nanoseconds - now.monotonic.nanoseconds > Self.farNanoseconds {
            due = Instant(nanoseconds: due.nanoseconds - due.nanoseconds % Self.tickNanoseconds)
        }
        connections[connection]?.scheduled = due
        deadlines.set(connection, atNanoseconds: due.nanoseconds)
    }

    private static let farNanoseconds: Int64 = 10_000_000_000
    private static let tickNanoseconds: Int64 = 250_000_000

    /// Mutating, so that no state is copied.
    private mutating func deadline(of connection: ConnectionID) -> Instant? {
        let settings = settings
        return Instant.earliest(
            connections.update(connection) { $0.deadline(settings) } ?? nil,
            exchanges.update(connection) { $0.deadline(settings) } ?? nil,
            sockets.update(connection) { $0.deadline(settings) } ?? nil)
    }

    mutating func handleDeadlines() {
        for connection in deferredOutput.takeDue(at: now.monotonic) { flushOutput(of: connection) }
        while let connection = deadlines.popDue(atNanoseconds: now.monotonic.nanoseconds) {
            connections[connection]?.scheduled = nil
            handleDeadline(of: connection)
            reschedule(connection)
        }
        if let reviewAt = relocations.reviewAt, reviewAt <= now.monotonic {
            reviewHomes(from: relocations.reviewed)
        }
        endSuspendedSessions()
        polls.wakeDue(at: now.monotonic)
        finish(relay.takeOverdue(at: now.monotonic))
        sendDueGoaways()
        askForMissed()
        if let due = unannounced.deadline, due <= now.monotonic { announceBatch() }
        continuePresence()
        sendDueParts()
    }

    private mutating func handleDeadline(of connection: ConnectionID) {
        guard let due = deadline(of: connection), due <= now.monotonic,
            let state = connections[connection]
        else { return }
        if wasAcceptedWhileStopping(connection) { return refuseBecauseStopping(connection) }
        if let since = state.backlog.stuckSince, since + settings.stuckSocket <= now.monotonic {
            guard exchanges.contains(connection) else {
                return closeSocket(connection, .tooSlow)
            }
            counters.tooSlow += 1
            return close(connection)
        }
        if let wakeAt = state.wakeAt, wakeAt <= now.monotonic {
            connections[connection]?.wakeAt = nil
            continueSending(connection)
        }
        if let exchange = exchanges[connection] {
            guard let late = exchange.deadline(settings), late <= now.monotonic else { return }
            guard let report = exchange.lateness(settings) else { return close(connection) }
            sendLast(status: 408, report, to: connection)
        } else {
            handleSocketDeadline(of: connection)
        }
    }
}
