import Base
import ChatWire
import ClientOperations
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

// The frames that clients send over WebSockets, and the answers to them. The first frame must be
// `hello`, and a socket is *greeting* until then. `recordSign` remembers frames which show that a
// person is using the app, and so needs no push notification.
extension GatewayInstance {
    mutating func takeText(_ text: Bytes, from connection: ConnectionID) {
        let frame: ClientFrame
        do throws(FrameFailure) {
            frame = try ClientFrame.decode(text)
        } catch {
            return refuseInvalid(text, error, from: connection)
        }
        let isOpen = isOpen(connection)
        if !isOpen, isGreeting(connection) {
            guard case .hello(let hello) = frame else {
                return closeSocket(
                    connection, .badFrame,
                    after: ErrorReport(.malformed, "hello must be the first frame"))
            }
            return greet(connection, hello)
        }
        guard passesRateLimit(connection, id: frame.id) else { return }
        if isOpen, startAtOnce(frame, bytes: text.count, from: connection) { return }
        take(frame, bytes: text.count, from: connection)
    }

    private mutating func isGreeting(_ connection: ConnectionID) -> Bool {
        if isOpen(connection) { return false }
        guard case .greeting? = sockets[connection]?.stage else { return false }
        return sockets[connection]?.isCheckingKey == false
    }

    private mutating func refuseInvalid(
        _ text: Bytes, _ failure: FrameFailure, from connection: ConnectionID
    ) {
        guard case .invalid(let report, let id) = failure else {
            return closeSocket(connection, .badFrame, after: failure.report(about: text))
        }
        if isGreeting(connection) {
            let isToken = report.field == "token"
            return closeSocket(
                connection, isToken ? .authenticationFailed : .badFrame, after: report, id: id)
        }
        guard passesRateLimit(connection, id: id) else { return }
        refuse(report, id: id, on: connection)
    }

    /// Counts a frame against the rate limit. Answers it with an error if it exceeds the limit.
    private mutating func passesRateLimit(
        _ connection: ConnectionID, id: @autoclosure () -> FrameID?
    ) -> Bool {
        let verdict = countRequest(of: connection)
        switch verdict {
        case .passed: return true
        case .refused: refuse(verdict.report, id: id(), on: connection)
        // The client keeps sending in spite of these errors.
        case .exhausted: closeSocket(connection, .rateLimited, after: verdict.report, id: id())
        }
        return false
    }

    mutating func refuse(
        _ report: ErrorReport, id: FrameID?, on connection: ConnectionID
    ) {
        traffic.refused(report.code)
        send(.error(id: id, report), to: connection)
    }

    private mutating func take(_ frame: ClientFrame, bytes: Int, from connection: ConnectionID) {
        switch frame {
        case .hello:
            closeSocket(
                connection, .badFrame, after: ErrorReport(.malformed, "hello was already sent"),
                id: frame.id)
        case .ping(let push, _):
            recordSign(in: frame, on: connection)
            // A ping can acknowledge the server's numbered frames up to `push`.
            if let push { sessions[connection]?.acknowledge(through: push) }
            send(.pong(time: now.wall), to: connection)
        case .unknown(let operation, let id):
            refuse(.unknownOperation(operation), id: id, on: connection)
        case .send, .get, .sync, .mark, .call, .watch, .typing, .signal:
            recordSign(in: frame, on: connection)
            let fits = sockets[connection]?.requests.append(
                frame, bytes: bytes, maximum: settings.waitingMaximum)
            guard fits == true else {
                counters.limited += 1
                let report = GatewayLimit.waitingRequests.report(settings)
                return refuse(report, id: frame.id, on: connection)
            }
            pumpFrames(connection)
        }
    }

    /// Lets the most frequent frames skip an empty queue. Returns false if the frame cannot.
    private mutating func startAtOnce(
        _ frame: ClientFrame, bytes: Int, from connection: ConnectionID
    ) -> Bool {
        let (maximum, now) = (settings.outstandingMaximum, now.monotonic)
        let weight = RequestWeight(bytes: bytes, kind: .command)
        switch frame {
        case .send(let send):
            let fits = sockets.update(connection) {
                $0.requests.admit(bytes: bytes, maximum: maximum)
            }
            guard fits == true else { return false }
            let context = RequestContext(connection: connection, form: .frame(send.id, weight))
            let user = connections.update(connection) { state in
                state.lastSignAt = now
                return state.identity.user
            }
            if let user { post(Post(send.draft, to: send.chat, by: user), for: context) }
        case .mark, .typing:
            let fits = sockets.update(connection) {
                $0.requests.hasRoom(bytes: bytes, maximum: maximum)
            }
            guard fits == true else { return false }
            recordSign(in: frame, on: connection)
            start(frame, weight, on: connection)
        case .hello, .get, .sync, .call, .watch, .signal, .ping, .unknown: return false
        }
        return true
    }

    /// Whether `welcome` was sent. It changes nothing, and is `mutating` only so that Swift reads
    /// the connection's state in place instead of copying it.
    private mutating func isOpen(_ connection: ConnectionID) -> Bool {
        connections.update(connection) { $0.isOpen } == true
    }

    /// Starts waiting requests in order, as far as the limits allow.
    mutating func pumpFrames(_ connection: ConnectionID) {
        guard sockets.update(connection, { $0.requests.checkWaiting() }) == true else { return }
        guard !closes.contains(connection) else { return }
        while let next = takeWaiting(of: connection) {
            start(next.frame, next.weight, on: connection)
        }
        if sockets.update(connection, { $0.requests.checkQueryAwaitsMarks() }) == true,
            let user = connections.update(connection, { $0.identity.user })
        {
            directives.append(.hurryMarks(of: user))
        }
        guard sockets.update(connection, { $0.requests.checkHeldBack() }) == true else { return }
        // The next request waits until the client has read earlier answers. No request is in
        // progress whose answer would start it, so use a timer.
        wakeSoon(connection)
    }

    private mutating func takeWaiting(of connection: ConnectionID) -> RequestQueue.Waiting? {
        guard isOpen(connection) else { return nil }
        let (settings, backlog) = (settings, unsent(connection))
        return sockets.update(connection) { $0.requests.next(settings, backlog: backlog) } ?? nil
    }

    private mutating func start(
        _ frame: ClientFrame, _ weight: RequestWeight, on connection: ConnectionID
    ) {
        guard let identity = connections.update(connection, { $0.identity }) else { return }
        let user = identity.user
        switch frame {
        case .send(let frame):
            let context = RequestContext(
                connection: connection, form: .frame(frame.id, weight))
            post(Post(frame.draft, to: frame.chat, by: user), for: context)
        case .get(let frame):
            let context = RequestContext(
                connection: connection, form: .frame(frame.id, weight))
            let read = OperationFactory.operation(for: frame, of: viewer(identity))
            if let result = start(read, for: context) { answerFrame(context, result) }
        case .sync(let frame):
            let context = RequestContext(
                connection: connection, form: .frame(frame.id, weight))
            let list = OperationFactory.operation(for: frame, of: viewer(identity))
            if let result = start(list, for: context) { answerFrame(context, result) }
        case .mark(let frame):
            let mark = Mark(
                chat: frame.chat, user: user, delivered: frame.delivered, read: frame.read,
                in: frame.threads)
            // The client gets no answer to a `mark`.
            ask(.mark(mark), .unanswered)
        case .call(let frame):
            let context = RequestContext(
                connection: connection, form: .call(frame.id, weight))
            if let result = call(frame, by: identity, for: context) { answerFrame(context, result) }
        case .watch(let watch):
            presence.watch(watch.users, on: connection, at: now.monotonic)
            send(.ok(id: watch.id, .nothing), to: connection)
        case .typing(let chat, let isOn): passOnTyping(isOn, in: chat, by: user, from: connection)
        case .signal(let signal, let users): passOn(signal, to: users, from: connection)
        case .hello, .ping, .unknown: break
        }
    }

    private func viewer(_ identity: Identity) -> Viewer {
        identity.viewerOfIDs(reach: settings.reach, hasDirectory: settings.hasDirectory, in: format)
    }

    /// An HTTP call over the WebSocket.
    private mutating func call(
        _ frame: CallFrame, by identity: Identity, for context: RequestContext
    ) -> OperationResult? {
        guard let found = calls.find(method: frame.method, target: frame.target) else {
            let method = frame.method.prefix(unicodeScalars: 16).text ?? ""
            let target = frame.target.prefix(unicodeScalars: 256).text ?? ""
            return .refused(pages.unknownCall("\(method) \(target)"))
        }
        let request = OperationRequest(
            ids: found.ids, query: found.query, body: .value(frame.body),
            idempotencyKey: frame.key ?? Bytes(), identity: identity)
        return start(found.type, request, for: context)
    }

    mutating func answerFrame(_ context: RequestContext, _ result: OperationResult) {
        if case .refused(let report) = result { traffic.refused(report.code) }
        switch context.form {
        case .frame(let id, let weight):
            sockets.update(context.connection) { $0.requests.answered(id, weight) }
            writeText(to: context.connection) {
                result.writeFrame(id: id, isCall: false, into: &$0)
            }
        case .call(let id, let weight):
            sockets.update(context.connection) { $0.requests.answered(id, weight) }
            writeText(to: context.connection) { result.writeFrame(id: id, isCall: true, into: &$0) }
        // An HTTP request, which is not answered with a frame.
        case .exchange: break
        }
    }
}

extension ClientFrame {
    /// The id for the answer; nil for frames without one.
    var id: FrameID? {
        switch self {
        case .hello(let frame): frame.id
        case .send(let frame): frame.id
        case .get(let frame): frame.id
        case .sync(let frame): frame.id
        case .call(let frame): frame.id
        case .unknown(_, let id): id
        case .watch(let frame): frame.id
        case .mark, .ping, .typing, .signal: nil
        }
    }
}

extension OperationResult {
    /// Writes this result as the answer to a frame.
    fileprivate func writeFrame(id: FrameID, isCall: Bool, into writer: inout ByteWriter) {
        switch self {
        case .refused(let report): ServerFrame.error(id: id, report).encode(into: &writer)
        case .sent(let receipt) where !isCall:
            ServerFrame.writeOK(id: id, receipt: receipt, into: &writer)
        case .page(let page) where !isCall: ServerFrame.writeOK(id: id, page: page, into: &writer)
        case .sent, .page, .body, .signedIn, .partial:
            let (status, body) = document
            ServerFrame.ok(id: id, .called(status: status, body: body.isEmpty ? nil : body))
                .encode(into: &writer)
        }
    }
}
