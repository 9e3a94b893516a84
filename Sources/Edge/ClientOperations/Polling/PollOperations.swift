import ChatSchema
import ChatWire
import Credentials

/// The HTTP calls of long polling, which carries a session's frames for a client that cannot use a
/// WebSocket.
extension OperationTable {
    static let pollOperations: [any Operation.Type] = [
        BeginPolling.self, ReceiveFrames.self, PostFrames.self, EndPolling.self,
    ]
}

extension PollRequest {
    fileprivate init(_ request: OperationRequest, _ action: Action) throws(ErrorReport) {
        let token = try request.pollingToken()
        self.init(
            action, session: try request.id(), user: token.user, device: token.device,
            generation: token.generation, epoch: token.epoch)
    }
}

struct BeginPolling: Operation {
    // A polled session belongs to the caller's device. A server key that acts on behalf of a user
    // has no device, so it may not poll.
    static let endpoint = Endpoint("POST /v1/poll", .user, onBehalf: .never, audit: .never)
    static let contract = Contract("beginPolling", body: .pollHello, answers: [201: .welcome])
    private let step: Step

    init(_ request: OperationRequest) throws(ErrorReport) {
        let hello = try request.body(PollHello.self).hello
        guard hello.resume != .malformed else {
            throw .invalidField("resume", "must have the fields session and push")
        }
        guard hello.device == nil || hello.device == request.identity.device else {
            throw .invalidField("device", "must be that of the token")
        }
        step = .beginPolling(hello, try request.pollingToken())
    }

    func start() -> Step { step }
}

struct ReceiveFrames: Operation {
    static let endpoint = Endpoint("GET /v1/poll/{id}", .user, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "receiveFrames", query: ["ack?": .number, "wait_ms?": .number],
        answers: [200: .object("PolledFrames", ["ack": .number, "frames": .list(.serverFrame)])])
    private let request: PollRequest

    init(_ request: OperationRequest) throws(ErrorReport) {
        let wanted = try request.query.number("wait_ms") ?? .max
        let wait = min(UInt16(clamping: wanted), PollRequest.waitMillisecondsMaximum)
        self.request = try PollRequest(
            request, .receive(ack: try request.query.number("ack") ?? 0, waitMilliseconds: wait))
    }

    func start() -> Step { .poll(request) }
}

struct PostFrames: Operation {
    static let endpoint = Endpoint("POST /v1/poll/{id}", .user, onBehalf: .never, audit: .never)
    static let contract = Contract(
        "postFrames",
        body: .object(
            "PostedFrames", ["frames": .list(.clientFrame, atMost: PolledFrames.countMaximum)]),
        answers: [202: .nothing])
    private let request: PollRequest

    init(_ request: OperationRequest) throws(ErrorReport) {
        self.request = try PollRequest(request, .post(try request.body(PolledFrames.self).frames))
    }

    func start() -> Step { .poll(request) }
}

struct EndPolling: Operation {
    static let endpoint = Endpoint("DELETE /v1/poll/{id}", .user, onBehalf: .never, audit: .never)
    static let contract = Contract("endPolling", answers: [204: .nothing])
    private let request: PollRequest

    init(_ request: OperationRequest) throws(ErrorReport) {
        self.request = try PollRequest(request, .end)
    }

    func start() -> Step { .poll(request) }
}

extension OperationRequest {
    /// The access token of an HTTP request. Throws for a call that came as a `call` frame in a
    /// session, which has no token.
    fileprivate func pollingToken() throws(ErrorReport) -> AccessToken {
        guard let token else {
            throw ErrorReport(.notAllowed, "long polling cannot be used within a session")
        }
        return token
    }
}
