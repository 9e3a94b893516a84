import Base
import ChatWire
import ClientOperations
import HTTPWire
import Settings

// What all connections of clients have in common: accepting, output, closing and timers. A
// connection's state is in `connections`, and also in `exchanges` while it speaks HTTP, or in
// `sockets` once it is a WebSocket. A long-polling session in `polls` has a connection id but no
// socket. A connection `isOpen` once its session has begun. A *suspended* session has lost its
// connection, and waits for its client to return.
extension GatewayInstance {
    mutating func accept(_ connection: ConnectionID) {
        let isFull = connections.count >= settings.connectionsMaximum
        connections.insert(ClientConnection(settings), as: connection)
        exchanges.insert(HTTPSession(at: now.monotonic), as: connection)
        counters.connections = connections.count
        // A fenced node does not refuse yet, because the request may be a health check. A draining
        // node is one that is stopping.
        if availability.isDraining, isFull {
            refuseBecauseStopping(connection)
        } else if availability.isDraining {
            let due = now.monotonic + Self.requestWaitWhileStopping
            connections.update(connection) { $0.wakeAt = due }
        } else if isFull {
            counters.limited += 1
            sendLast(status: 503, GatewayLimit.connections.report(settings), to: connection)
        } else if settings.proxiesCount == 0 {
            limitConnections(ofAddressOf: connection)
        }
        reschedule(connection)
    }

    mutating func distrust(_ connection: ConnectionID, _ client: UntrustedClient) {
        guard exchanges.update(connection, { $0.untrusted = client }) != nil else { return }
        // `accept` has not counted the connection, because it might have been a proxy's.
        if settings.proxiesCount > 0 { limitConnections(ofAddressOf: connection) }
    }

    /// Not for the connections of proxies, which all come from a few addresses.
    private mutating func limitConnections(ofAddressOf connection: ConnectionID) {
        guard !clients.admit(connection, settings) else { return }
        counters.limited += 1
        sendLast(status: 429, GatewayLimit.connectionsPerAddress.report(settings), to: connection)
    }

    /// The proxies between the connection's client and this node. Only trusted networks have any.
    mutating func proxiesCount(of connection: ConnectionID) -> Int {
        guard settings.proxiesCount > 0 else { return 0 }
        return exchanges.update(connection, { $0.untrusted == nil }) == true
            ? settings.proxiesCount : 0
    }

    /// How long a stopping node waits for a request's first bytes before it responds with 503.
    /// Responding at once would confuse nginx: if it gets a 503 before it has sent its request, it
    /// tries the next node, and gives its client that node's body with the status 503, even if the
    /// call has succeeded there.
    private static let requestWaitWhileStopping: Duration = .milliseconds(500)

    /// A connection without a request must have arrived during the shutdown, because the start of
    /// the shutdown has closed all earlier ones.
    private func wasAcceptedWhileStopping(_ connection: ConnectionID) -> Bool {
        availability.isDraining && exchanges[connection]?.exchange == 0
    }

    private mutating func refuseBecauseStopping(_ connection: ConnectionID) {
        sendLast(status: 503, availability.stoppingReport, to: connection)
    }

    mutating func receive(_ bytes: Bytes, from connection: ConnectionID) {
        guard !closes.contains(connection) else { return }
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
            // A session is "away" if this is not its user's home node.
            if isAway(connection) { traffic.sessionsAway -= 1 }
        }
        connections.remove(connection)
        waitingDownloads[connection] = nil
        clients.closed(connection)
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
        guard !closes.contains(connection) else { return }
        connections.send(bytes, to: connection, at: now.monotonic, &polls, into: &directives)
    }

    /// Adds what `body` writes to the output, which is sent at the end of the event loop's
    /// iteration.
    mutating func write(
        _ kind: ClientConnection.OutputKind = .other, to connection: ConnectionID,
        _ body: (inout ByteWriter) -> Void
    ) {
        guard !closes.contains(connection) else { return }
        connections.write(kind, to: connection, at: now.monotonic, body)
    }

    static let copiedBytesMaximum = 4 << 10

    /// Closes a connection after everything written to it has been sent, or ends a suspended
    /// session.
    mutating func close(_ connection: ConnectionID) {
        guard connections.contains(connection) else { return removeSession(connection) }
        connections.flush(connection, at: now.monotonic, &polls, into: &directives)
        forget(connection)
        if PollTable.owns(connection) {
            polls.wake(connection)
        } else {
            directives.append(.close(connection))
        }
    }

    /// Closes the next batch of `closes`, if it is due.
    mutating func continueClosing() {
        for connection in closes.takeBatch(at: now.monotonic) { finishClosing(connection) }
    }

    /// Closes a connection that waits in `closes`, and tells its client why.
    mutating func finishClosing(_ connection: ConnectionID) {
        guard let reason = closes.remove(connection) else { return }
        guard sockets.contains(connection) else { return close(connection) }
        switch reason {
        case .restart: closeSocket(connection, .restart)
        case .tokenRevoked: closeSocket(connection, .authenticationFailed, after: .tokenRevoked)
        }
    }

    /// The number of bytes that the socket has not sent yet, its backlog, has changed.
    mutating func backlogChanged(_ connection: ConnectionID, queuedBytes: Int) {
        let now = now.monotonic
        connections.update(connection) { $0.backlog.report(queued: queuedBytes, at: now) }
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

    /// Sets a timer that calls `continueSending`. It is needed because the shell reports no backlog
    /// if the socket takes all bytes at once.
    mutating func wakeSoon(_ connection: ConnectionID) {
        // If bytes are waiting, a report will follow.
        guard let state = connections[connection], state.isOpen, state.backlog.reported == 0 else {
            return
        }
        let due = now.monotonic + Self.wakeDelay
        connections.update(connection) { $0.wakeAt = due }
        reschedule(connection)
    }

    private static let wakeDelay: Duration = .milliseconds(5)

    // MARK: - Deadlines

    /// Call this wherever the connection's deadline may have become earlier. A later deadline needs
    /// no call: the timer fires too early and is set again. So the hot path never has to call this.
    mutating func reschedule(_ connection: ConnectionID) {
        guard let due = deadline(of: connection) else { return }
        connections.schedule(connection, by: due, at: now.monotonic)
    }

    /// The connection's earliest deadline. It is `mutating` only so that Swift copies no state.
    private mutating func deadline(of connection: ConnectionID) -> Instant? {
        let settings = settings
        return Instant.earliest(
            connections.update(connection) { $0.deadline(settings) } ?? nil,
            exchanges.update(connection) { $0.deadline(settings) } ?? nil,
            sockets.update(connection) { $0.deadline(settings) } ?? nil)
    }

    /// Does all the work of the gateway's components that is due, not only that of connections.
    mutating func handleDeadlines() {
        continueClosing()
        connections.flushDeferred(at: now.monotonic, &polls, into: &directives)
        while let connection = connections.takeDue(at: now.monotonic) {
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
        passOnDueTyping()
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
            connections.update(connection) { $0.wakeAt = nil }
            continueSending(connection)
        }
        if let exchange = exchanges[connection] {
            guard let late = exchange.deadline(settings), late <= now.monotonic else { return }
            guard let report = exchange.timeoutError(settings) else { return close(connection) }
            sendLast(status: 408, report, to: connection)
        } else {
            handleSocketDeadline(of: connection)
        }
    }
}
