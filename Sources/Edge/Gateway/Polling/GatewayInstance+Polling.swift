import Base
import ChatWire
import ClientOperations
import ClusterRequests
import Credentials
import Settings

// Long polling: HTTP requests carry the frames of a session. Such a *polled* session gets a
// connection id and a `SocketSession` like a WebSocket, but its output waits in `polls`. A request
// that reaches another node than the session's is passed on to that node, and waits in `relay` for
// the answer. A method that returns a nil `OperationResult` answers its request later.
extension GatewayInstance {
    /// The most polled sessions of one user on this node. They need a limit of their own, because a
    /// client can open them without keeping a socket.
    private static let polledSessionsMaximum = 64

    mutating func beginPolling(_ hello: Hello, with token: AccessToken, for context: RequestContext)
        -> OperationResult?
    {
        guard !availability.refusesAll else {
            return .refused(ErrorReport(GatewayFailure.notReady))
        }
        let own = sessions.connections(of: token.user).count { polls.contains($0) }
        guard own < Self.polledSessionsMaximum, connections.count < settings.connectionsMaximum
        else {
            counters.limited += 1
            let maximum = Self.polledSessionsMaximum
            let limit: GatewayLimit =
                own < maximum ? .connections : .polledSessions(maximum: maximum)
            return .refused(limit.report(settings))
        }
        if let report = admitSession() { return .refused(report) }
        let connection = polls.add(greetedBy: context)
        var socket = SocketSession(on: node, settings, at: now.monotonic)
        (socket.isPolled, socket.keyName) = (true, context.keyName)
        connections.insert(ClientConnection(settings), as: connection)
        sockets.insert(socket, as: connection)
        clients[connection] = clients[context.connection]
        counters.connections = connections.count
        greet(connection, hello, with: token)
        return nil
    }

    mutating func serve(_ request: PollRequest, for context: RequestContext) -> OperationResult? {
        let owner = request.session.node
        // Without a link to `owner`, the session is either on this node, or out of reach. In the
        // second case it is not found here, and the client is told that it has ended.
        guard connected.isLinked(owner) else { return serve(request, for: .client(context)) }
        do throws(ErrorReport) {
            let id = try relay.add(
                request, for: context, countMaximum: settings.connectionsMaximum,
                at: now.monotonic, random: &random)
            tell(owner, .poll(id, request))
            return nil
        } catch {
            counters.limited += 1
            return .refused(error)
        }
    }

    /// Serves a request that another node has passed on. It is never passed on again.
    mutating func serve(_ request: PollRequest, as id: RequestID, from peer: NodeID) {
        let caller = PollCaller.relay(peer, id)
        if let result = serve(request, for: caller) { finish(caller, result) }
    }

    mutating func finish(_ endings: [PollRelay.Ending]) {
        for (request, result) in endings { finish(request, result) }
    }

    private mutating func finish(_ caller: PollCaller, _ result: OperationResult) {
        switch caller {
        case .client(let context): finish(context, result)
        case .relay(let peer, let id):
            let (status, body) = result.document
            tell(peer, .polled(id, status: UInt16(status), body))
        }
    }

    private mutating func serve(_ request: PollRequest, for caller: PollCaller) -> OperationResult?
    {
        let found = sessions.connections(of: request.identity.user).first {
            PollTable.owns($0) && connections[$0]?.identity == request.identity
                && sessions[$0]?.id == request.session
        }
        guard let connection = found, !closes.contains(connection) else {
            return .refused(ErrorReport(.notFound, "the session has ended: begin a new one"))
        }
        sockets[connection]?.lastReceivedAt = now.monotonic
        switch request.action {
        case .receive(let ack, let waitMilliseconds):
            // The node pings a session to learn whether its user is at the device. A polled session
            // has no pong, so its next request counts as the answer.
            pingAnswered(on: connection)
            let wait = Duration.milliseconds(waitMilliseconds)
            guard
                polls.receive(
                    on: connection, for: caller, ack: ack, within: wait, at: now.monotonic)
            else { return .refused(.invalidField("ack", "must be that of an earlier answer")) }
            return nil
        case .post(let frames):
            counters.frames += UInt64(frames.count)
            for frame in frames where connections.contains(connection) {
                takeText(frame, from: connection)
            }
            // Count the request as a pong only after its frames, because one of them may say that
            // the app has gone to the background.
            pingAnswered(on: connection)
            return .body(status: 202, Bytes())
        case .end:
            close(connection)
            return .noContent
        }
    }

    /// Answers the long polls that have become ready in this iteration of the event loop. Returns
    /// false if there were none.
    mutating func answerPolls() -> Bool {
        guard case (let woken, var answers)? = polls.takeWoken() else { return false }
        for connection in woken {
            let (state, time) = (connections[connection], pushTime)
            if let answer = polls.takeAnswer(on: connection, in: state, at: time) {
                answers.append(answer)
            }
            guard let bytes = polls.backlogBytes(of: connection) else { continue }
            backlogChanged(connection, queuedBytes: bytes)
            reschedule(connection)
        }
        for (request, result) in answers { finish(request, result) }
        return true
    }
}
