import Base
public import ChatSchema
public import ChatWire
public import ClusterRequests
public import Credentials
public import MembershipWire

/// One call of the HTTP API: its endpoint, who may use it, and what it does.
///
/// An operation is a small state machine. `start` returns the first step, and each answer leads to
/// the next one. It knows its request and the answers, and nothing else of the gateway.
public protocol Operation: RunningOperation {
    static var endpoint: Endpoint { get }
    /// For `/openapi.json`. Answers name the fields of a body that it does not list as ignored.
    static var contract: Contract { get }
    /// Whether the call ends log-ins, so that its repeat may find nothing left to do.
    static var revokesTokens: Bool { get }
    /// Reads the path, the query and the body. The user is already authenticated.
    init(_ request: OperationRequest) throws(ErrorReport)
    /// The fields of the contract that have no effect for this caller.
    static func unavailableFields(for request: OperationRequest) -> [String]
}

extension Operation {
    static var revokesTokens: Bool { false }

    static func unavailableFields(for request: OperationRequest) -> [String] { [] }

    /// Whether the call changes something. Long polling only carries frames, and a chunk of a file
    /// has no fields.
    static var namesIgnoredFields: Bool {
        let endpoint = endpoint
        return !endpoint.method.equals("GET") && !endpoint.segments[0].equals("poll")
            && contract.body != .file
    }
}

/// The steps of an operation.
public protocol RunningOperation: Sendable {
    /// Whether a call with `audit: .always` has moderated nothing, as when a member leaves. It is
    /// read when the operation ends.
    var isOwnAffair: Bool { get }
    mutating func start() -> Step
    /// Returns nil for a failure, a refusal or an unexpected answer, which all operations report in
    /// the same way.
    mutating func next(_ answer: ClusterResponse) -> Step?
    mutating func next(_ result: OperationWorkResult) -> Step?
    mutating func next(_ token: RefreshToken) -> Step?
    mutating func next(_ secret: InviteSecret) -> Step?
}

extension RunningOperation {
    var isOwnAffair: Bool { false }

    mutating func next(_ answer: ClusterResponse) -> Step? { nil }
    mutating func next(_ result: OperationWorkResult) -> Step? { nil }
    mutating func next(_ token: RefreshToken) -> Step? { nil }
    mutating func next(_ secret: InviteSecret) -> Step? { nil }
}
