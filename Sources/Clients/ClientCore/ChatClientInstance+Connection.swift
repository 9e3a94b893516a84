import Base
import ChatWire

// Opens, closes and replaces the client's WebSocket. A connection goes through three steps: TCP,
// the HTTP upgrade, and the greeting, in which the client sends `hello` and the node answers
// `welcome`.
extension ChatClientInstance {
    /// Opens a connection to `address`, or else to the next node in turn.
    mutating func dial(
        _ address: ServerAddress?, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        lastConnection += 1
        let connection = ConnectionID(lastConnection)
        let address = address ?? settings.nodes[nodeIndex]
        self.address = address
        link = .connecting(connection, until: now.monotonic + settings.greetingTimeout)
        socket = ClientSocket(to: address, random: &random)
        directives.append(.connect(connection, address))
    }

    mutating func didConnect(
        _ connection: ConnectionID, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        guard case .connecting(connection, let until) = link, let socket else { return }
        link = .upgrading(connection, until: until)
        output.writeRaw(socket.request)
    }

    mutating func didClose(at now: Moment, into directives: inout [ChatClientDirective]) {
        if case .connecting = link {
            lose(.unreachable, at: now, into: &directives)
        } else {
            lose(.lost, at: now, into: &directives)
        }
    }

    mutating func receive(
        _ bytes: Bytes, on connection: ConnectionID, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        guard connection == currentConnection else { return }
        // Any bytes show that the connection is alive.
        deadAt = nil
        socket?.append(bytes)
        // A frame may end the connection. The remaining bytes are then ignored.
        while connection == currentConnection {
            do throws(ClientSocketFailure) {
                guard let event = try socket?.next(into: &output, random: &random) else { return }
                receive(event, on: connection, at: now, into: &directives)
            } catch {
                leave(.malformed, at: now, into: &directives)
            }
        }
    }

    private mutating func receive(
        _ event: ClientSocket.Event, on connection: ConnectionID, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        switch event {
        case .upgraded: greet(on: connection)
        case .refused(let status, let report):
            didRefuseUpgrade(status: status, report, at: now, into: &directives)
        case .text(let text):
            do throws(FrameFailure) {
                receive(try ServerFrame.decode(text), at: now, into: &directives)
            } catch {
                leave(.malformed, at: now, into: &directives)
            }
        case .closed(let code): didReceiveClose(code: code, at: now, into: &directives)
        }
    }

    mutating func greet(on connection: ConnectionID) {
        guard case .upgrading(connection, let until) = link else { return }
        link = .greeting(connection, until: until)
        var hello = Hello(id: .number(0), token: settings.token)
        hello.device = settings.device
        hello.receipts = settings.receipts
        if let session { hello.resume = .from(session: session, push: lastPush) }
        write(.hello(hello))
    }

    mutating func welcome(
        _ welcome: Welcome, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        guard case .greeting(let connection, _) = link else { return }
        link = .open(connection)
        correctClock(by: welcome.time, at: now)
        // A new session numbers its pushed frames from 1, and entries may have been missed. So
        // fetch the list of chats, unless the client never fetches missed entries (`pushes`).
        if !welcome.isResumed || session != welcome.session {
            lastPush = 0
            acknowledgedPush = 0
            follower.beginSession()
            if settings.following != .pushes { listState = .due(at: now.monotonic) }
        }
        session = welcome.session
        heartbeat = max(
            .milliseconds(10),
            min(settings.heartbeatMaximum, .milliseconds(welcome.heartbeatMilliseconds)))
        pingAt = now.monotonic + heartbeat
        isBehind = settings.following != .pushes
        directives.append(.report(.welcomed(welcome)))
        pump(at: now.monotonic)
        // Send the queued messages first, and only then say whether the app is in the foreground.
        // The node takes each message for a sign that the user is present, which is not true of a
        // message that has waited.
        tellFront(at: now.monotonic)
        catchUp(at: now.monotonic, into: &directives)
    }

    mutating func correctClock(by time: WallTime, at now: Moment) {
        clockOffsetMilliseconds = time.milliseconds - now.wall.milliseconds
    }

    // MARK: - Rejections

    private mutating func didRefuseUpgrade(
        status: Int, _ report: ErrorReport?, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        if let report { return didRefuse(report, at: now, into: &directives) }
        leave(status >= 500 ? .unavailable : .malformed, at: now, into: &directives)
    }

    /// The node rejects this client, for now or for good.
    mutating func didRefuse(
        _ report: ErrorReport, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        switch report.code.retry {
        case .no: stop(.refused(report), at: now, into: &directives)
        case .same, .reconnect:
            leave(
                .refused(report), wait: .requested(milliseconds: report.afterMilliseconds), at: now,
                into: &directives)
        case .elsewhere:
            // Go to the node that the error names, if it uses TLS just as this one does.
            let address = address?.sibling(at: report.url)
            leave(.refused(report), to: address, at: now, into: &directives)
        }
    }

    private mutating func didReceiveClose(
        code: UInt16, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        switch ClientCloseCode(rawValue: code) {
        case .badFrame, .authenticationFailed, .sessionReplaced, .accountDisabled:
            stop(.closed(code: code), at: now, into: &directives)
        case .resumeLost:
            session = nil
            leave(.closed(code: code), at: now, into: &directives)
        case .rateLimited:
            leave(.closed(code: code), wait: settings.backoffMaximum, at: now, into: &directives)
        case .restart, .noHello, .tooSlow, .wrongNode, nil:
            leave(.closed(code: code), to: goaway?.to, at: now, into: &directives)
        }
    }

    // MARK: - Leaving a node

    /// Closes the connection and tries another node after a delay.
    mutating func leave(
        _ reason: Disconnection, to address: ServerAddress? = nil, wait: Duration = .zero,
        at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        if let connection = currentConnection {
            flush(into: &directives)
            directives.append(.close(connection))
        }
        lose(reason, to: address, wait: wait, at: now, into: &directives)
    }

    /// Handles the loss of the connection: tries another node after a delay.
    mutating func lose(
        _ reason: Disconnection, to address: ServerAddress? = nil, wait: Duration = .zero,
        at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        forgetConnection(into: &directives)
        selectNextNode()
        let wait = max(wait, backoff.fail(&random))
        link = .waiting(until: now.monotonic + wait, address)
        directives.append(.report(.disconnected(reason)))
    }

    /// Moves to the node that the frame `goaway` names. No delay is needed, since the client has
    /// already waited for the random time in that frame.
    mutating func followGoaway(
        to address: ServerAddress?, _ reason: Goaway.Reason, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        if let connection = currentConnection {
            flush(into: &directives)
            directives.append(.close(connection))
        }
        forgetConnection(into: &directives)
        selectNextNode()
        directives.append(.report(.disconnected(.goneAway(reason))))
        dial(address, at: now, into: &directives)
    }

    mutating func stop(
        _ reason: Disconnection, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        if case .stopped = link { return }
        if let connection = currentConnection {
            socket?.writeClose(random: &random, into: &output)
            flush(into: &directives)
            directives.append(.close(connection))
        }
        forgetConnection(into: &directives)
        link = .stopped
        directives.append(.report(.stopped(reason)))
    }

    /// Selects the next node other than the one that was just left.
    private mutating func selectNextNode() {
        nodeIndex = (nodeIndex + 1) % settings.nodes.count
        guard settings.nodes[nodeIndex] == address else { return }
        nodeIndex = (nodeIndex + 1) % settings.nodes.count
    }

    mutating func forgetConnection(into directives: inout [ChatClientDirective]) {
        cancelMove(into: &directives)
        link = .idle
        socket = nil
        output = ByteWriter()
        requests.removeAll()
        sends.restart()
        sendsDeadline = nil
        follower.restart()
        pageCursor = nil
        if case .requested = listState { listState = .due(at: Instant(nanoseconds: 0)) }
        fetchesPausedUntil = nil
        goaway = nil
        pingAt = nil
        deadAt = nil
    }
}
