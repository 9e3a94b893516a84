/// What a client should do after an error.
public enum RetryAdvice: String, CaseIterable, Sendable {
    /// Do not retry the request unchanged.
    case no
    /// Retry it on the same connection after `after_ms`.
    case same
    /// Retry it on a new connection.
    case reconnect
    /// Retry it at `url`.
    case elsewhere
}

/// Why a request was refused. Frames and HTTP use the same codes.
public enum ErrorCode: String, CaseIterable, Sendable {
    case malformed
    case unknownOperation = "unknown_op"
    /// `field` names the field.
    case invalidField = "invalid_field"
    case unauthenticated
    case tokenExpired = "token_expired"
    case wrongCredentials = "wrong_credentials"
    /// The user lacks the role.
    case notAllowed = "not_allowed"
    /// The object does not exist, or the user is not in the chat.
    case notFound = "not_found"
    case nameTaken = "name_taken"
    case clientIDConflict = "client_id_conflict"
    case alreadyMember = "already_member"
    case notMember = "not_member"
    case alreadyFriends = "already_friends"
    case limitReached = "limit_reached"
    /// The message that `follows` names is not in the chat yet.
    case outOfOrder = "out_of_order"
    /// With `version`.
    case versionConflict = "version_conflict"
    /// With `time`.
    case clientIDEarly = "client_id_early"
    /// With `time`.
    case clientIDExpired = "client_id_expired"
    case tooLong = "too_long"
    case tooLarge = "too_large"
    /// With `url`.
    case wrongNode = "wrong_node"
    /// With `after_ms`.
    case rateLimited = "rate_limited"
    /// With `after_ms`.
    case noQuorum = "no_quorum"
    /// With `after_ms`.
    case notReady = "not_ready"
    /// With `after_ms`.
    case overloaded
    /// The outcome is unknown. Retry the request with the same client id.
    case timeout
    /// A fault in the server. The outcome is unknown, as after a `timeout`.
    case `internal`

    /// The HTTP status.
    public var status: Int {
        switch self {
        case .malformed, .invalidField: 400
        case .unauthenticated, .tokenExpired, .wrongCredentials: 401
        case .notAllowed: 403
        case .notFound, .unknownOperation: 404
        case .nameTaken, .clientIDConflict, .alreadyMember, .notMember, .alreadyFriends,
            .limitReached, .outOfOrder, .versionConflict, .clientIDEarly, .clientIDExpired:
            409
        case .tooLong, .tooLarge: 413
        case .wrongNode: 421
        case .rateLimited: 429
        case .internal: 500
        case .noQuorum, .notReady, .overloaded: 503
        case .timeout: 504
        }
    }

    public var retry: RetryAdvice {
        switch status {
        case 421: .elsewhere
        case 429, 500...: .same
        default: self == .outOfOrder ? .same : .no
        }
    }
}
