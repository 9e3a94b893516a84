public import Base
import ChatWire
import ClientOperations
import HTTPWire
import MessageWire

// Finds out whether a user is at a device, and so needs no push notification. A **sign** is
// something that only a person causes, such as a message or typing: see `Attention`.
extension GatewayInstance {
    // MARK: - Signs

    /// Records the sign in a frame. It is called when the frame arrives and not when it leaves the
    /// connection's queue, so that a queued frame cannot undo a later ping with `front: false`,
    /// which says that the app has gone to the background.
    mutating func recordSign(in frame: ClientFrame, on connection: ConnectionID) {
        switch frame {
        case .send, .typing(_, isOn: true): recordSign(on: connection, at: now.monotonic)
        case .mark(let mark):
            if let read = mark.read { recordMark(mark.chat, read: read, on: connection) }
        case .ping(_, front: true?):
            sockets[connection]?.attention.isInFront = true
            recordSign(on: connection, at: now.monotonic)
        case .ping(_, front: false?): endSigns(on: connection)
        // Timers also send heartbeats and the end of typing, so those are no signs of a person.
        case .typing, .ping, .hello, .get, .sync, .call, .watch, .signal, .unknown: break
        }
    }

    /// Records the sign in an HTTP call. It counts for all sessions of the device on this node.
    mutating func recordSign(
        in type: any Operation.Type, _ request: OperationRequest
    ) throws(ErrorReport) {
        if type.postsMessage {
            return recordMessage(by: request.user, request.identity.device)
        }
        guard let mark = try type.mark(in: request), let read = mark.read ?? mark.threadRead else {
            return
        }
        for connection in sessions.connections(of: request.user)
        where isSession(connection, of: request.identity.device) {
            recordMark(mark.chat, read: read, on: connection)
        }
    }

    mutating func recordMessage(by user: UserID, _ device: DeviceID) {
        for connection in sessions.connections(of: user) where isSession(connection, of: device) {
            recordSign(on: connection, at: now.monotonic)
        }
    }

    /// The user's read position has moved. That is a sign for the sessions whose marks moved it.
    mutating func recordMove(of user: UserID, in chat: ChatID, to read: SequenceNumber) {
        for connection in sessions.connections(of: user) {
            let sentAt = sockets.update(connection) { $0.attention.moved(chat, to: read) }
            if let sentAt = sentAt ?? nil { recordSign(on: connection, at: sentAt) }
        }
    }

    /// Remembers a read mark. It becomes a sign only if it moves the read position, which
    /// `recordMove` learns later.
    private mutating func recordMark(
        _ chat: ChatID, read: SequenceNumber, on connection: ConnectionID
    ) {
        let now = now.monotonic
        sockets.update(connection) { $0.attention.marked(chat, read: read, at: now) }
    }

    private mutating func recordSign(on connection: ConnectionID, at time: Instant) {
        connections.update(connection) { $0.lastSignAt = max($0.lastSignAt ?? time, time) }
    }

    /// The app has gone to the background, so its device's signs end. The tabs of a browser are one
    /// device, and a tab that is still in the foreground keeps its signs.
    private mutating func endSigns(on connection: ConnectionID) {
        guard let identity = connections[connection]?.identity else { return }
        sockets[connection]?.attention.isInFront = false
        for other in sessions.connections(of: identity.user)
        where isSession(other, of: identity.device) && sockets[other]?.attention.isInFront == false
        {
            sockets[other]?.attention = Attention()
            connections.update(other) { $0.lastSignAt = nil }
        }
    }

    /// It is `mutating` only so that Swift copies no state.
    private mutating func isSession(_ connection: ConnectionID, of device: DeviceID) -> Bool {
        connections.update(connection) { $0.identity.device == device } == true
    }

    private func hasRecentSign(_ connection: ConnectionID) -> Bool {
        guard let last = connections[connection]?.lastSignAt else { return false }
        return now.monotonic < last + Attention.signLifetime
    }

    // MARK: - Probes

    /// Finds out which of these users are at a device, on any node. A user is at a device if a
    /// session has had a recent sign, and still answers a ping. The directive `recordPresence`
    /// follows for each such user.
    public mutating func probe(
        _ users: [UserID], at now: Moment, into directives: inout [GatewayDirective]
    ) {
        begin(at: now, &directives)
        ping(users, for: node)
        tellNodes(of: users) { .probe($0) }
        end(&directives)
    }

    // Source: RFC 6455 §5.5.2 — every client answers a ping by itself.
    mutating func ping(_ users: [UserID], for asking: NodeID) {
        for user in users where sessions.hasSocket(user) {
            for connection in sessions.connections(of: user) where hasRecentSign(connection) {
                presence.addProbe(of: user, for: asking)
                if canSendNow(connection) { send(WebSocketEncoder.ping(), to: connection) }
            }
        }
    }

    mutating func pingAnswered(on connection: ConnectionID) {
        guard hasRecentSign(connection), let user = sessions[connection]?.user else { return }
        for asking in presence.endProbes(of: user) {
            directives.append(
                asking == node ? .recordPresence(user) : .tell(asking, .present(user)))
        }
    }
}
