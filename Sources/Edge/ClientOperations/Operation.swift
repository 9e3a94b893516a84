import Base
public import ChatSchema
public import ChatWire
public import ClusterRequests
public import Credentials
public import MembershipWire

/// One call of the HTTP API: its endpoint, who may use it, and what it does.
///
/// A call often needs several answers from replica groups, but the node's one thread must never
/// wait. So an operation is a small state machine. `start` returns the first `Step`, the gateway
/// carries it out, and `next` turns its answer into the following step. An operation knows only its
/// request and these answers. It has no connection, clock or random numbers.
///
/// For example, user 7 calls `GET /v1/users/me`. The gateway checks the token and creates a
/// `ShowOwnUser`. Its `start` returns `.ask`, with a look-up of account 7, and the gateway serves
/// other clients meanwhile. When the membership group has answered, `next` returns `.end` with
/// status 200 and the profile. If the look-up times out, `next` returns nil, and the gateway sends
/// the error `timeout`.
public protocol Operation: RunningOperation {
    static var endpoint: Endpoint { get }
    /// What the call takes and answers, for `/openapi.json`. If a body has a field that the
    /// contract does not list, the answer names that field as ignored.
    static var contract: Contract { get }
    /// Whether the call ends log-ins. The retry of such a call can be refused because the first
    /// attempt has taken effect, perhaps while some nodes still accept the revoked tokens. So the
    /// gateway delays a refusal until all nodes know of the revocation: see
    /// `GatewayInstance.holdBack`.
    static var revokesTokens: Bool { get }
    /// Reads the path, the query and the body. The user is already authenticated.
    init(_ request: OperationRequest) throws(ErrorReport)
    /// The fields of the contract that have no effect for this caller.
    static func unavailableFields(for request: OperationRequest) -> [String]
}

extension Operation {
    static var revokesTokens: Bool { false }

    static func unavailableFields(for request: OperationRequest) -> [String] { [] }

    /// Whether answers list the ignored fields of the body. Only calls that change something do,
    /// except for long polling, which only carries frames, and the chunks of an upload.
    static var namesIgnoredFields: Bool {
        let endpoint = endpoint
        return !endpoint.method.equals("GET") && !endpoint.segments[0].equals("poll")
            && contract.body != .file
    }
}

/// An operation that has been created and can take steps. Wrappers and continuations, which have no
/// endpoint of their own, conform only to this protocol.
public protocol RunningOperation: Sendable {
    /// Whether the caller has only acted for themselves, as when a member leaves a chat. A user's
    /// call is then left out of the audit log, even if its endpoint has `audit: .always`.
    /// `AuditedOperation` reads this when the operation ends.
    var isOwnAffair: Bool { get }
    /// Whether the call has found its change made already. The audit log then says `unchanged`.
    var hasChangedNothing: Bool { get }
    mutating func start() -> Step
    /// Returns nil for a failure, a refusal or an unexpected answer, which all operations report in
    /// the same way.
    mutating func next(_ answer: ClusterResponse) -> Step?
    /// Takes the result of `Step.work`, such as a password's hash from a worker thread.
    mutating func next(_ result: OperationWorkResult) -> Step?
    /// Takes the token whose signature `Step.readRefreshToken` has checked.
    mutating func next(_ token: RefreshToken) -> Step?
    /// Takes the 128 random bits that `Step.makeSecret` has asked for.
    mutating func next(_ secret: InviteSecret) -> Step?
}

extension RunningOperation {
    var isOwnAffair: Bool { false }
    var hasChangedNothing: Bool { false }

    mutating func next(_ answer: ClusterResponse) -> Step? { nil }
    mutating func next(_ result: OperationWorkResult) -> Step? { nil }
    mutating func next(_ token: RefreshToken) -> Step? { nil }
    mutating func next(_ secret: InviteSecret) -> Step? { nil }
}
