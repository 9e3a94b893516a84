/// What a client should do after an error.
public enum RetryAdvice: String, CaseIterable, Sendable {
    /// Do not retry the request unchanged.
    case no
    /// Retry the request on the same connection, after the milliseconds in the error's `after_ms`.
    case same
    /// Retry it on a new connection.
    case reconnect
    /// Retry it at the node in the error's `url`.
    case elsewhere
}

/// Why a request was refused. Frames and HTTP use the same codes. Some errors come with further
/// JSON members, such as `field` or `after_ms` (see `ErrorReport`).
public enum ErrorCode: String, CaseIterable, Sendable {
    case malformed
    case unknownOperation = "unknown_op"
    /// `field` names the field.
    case invalidField = "invalid_field"
    case unauthenticated
    case tokenExpired = "token_expired"
    case wrongCredentials = "wrong_credentials"
    /// The user's role or the server key's rights do not allow the request.
    case notAllowed = "not_allowed"
    /// The object does not exist, or the user is not in the chat.
    case notFound = "not_found"
    case nameTaken = "name_taken"
    /// The `client_id` or the `Idempotency-Key` was already used for another request.
    case clientIDConflict = "client_id_conflict"
    case alreadyMember = "already_member"
    case notMember = "not_member"
    case alreadyFriends = "already_friends"
    case limitReached = "limit_reached"
    /// The request names the sender's previous message in `follows`, and that message is not in the
    /// chat yet.
    case outOfOrder = "out_of_order"
    /// The request expects another version of a stored value, or another number of MLS commits in a
    /// sealed chat. The error's `version` has the present number.
    case versionConflict = "version_conflict"
    /// The time in the `client_id`, which is a UUID of version 7, is too far in the future. The
    /// error's `time` is the cluster's time.
    case clientIDEarly = "client_id_early"
    /// The time in the `client_id` is too old. The error's `time` is the cluster's time.
    case clientIDExpired = "client_id_expired"
    /// A message's text has too many characters.
    case tooLong = "too_long"
    /// A body or a field has too many bytes.
    case tooLarge = "too_large"
    /// No node sends it. It stands for an unknown code that advises a retry on another node.
    case wrongNode = "wrong_node"
    /// This error and the next three say in `after_ms` how long to wait.
    case rateLimited = "rate_limited"
    case noQuorum = "no_quorum"
    case notReady = "not_ready"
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
