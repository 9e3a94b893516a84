/// The result of sending one push notification (`PushNotice`) to a push service. "The token" is the
/// device's push token.
public struct PushAnswer: Hashable, Sendable {
    public enum Outcome: Hashable, Sendable {
        case delivered
        /// The token will never work again.
        case dead
        /// The token does not fit the node's settings. Either of them may be wrong.
        case tokenRefused
        /// A retry would fail too, but the token is not known to be the cause.
        case rejected
        /// Other notices may succeed, also for this device. Retry this notice after `retryAfter`.
        case noticeFailed(retryAfter: Duration)
        /// Other devices may succeed. Send nothing to this device until `retryAfter` has passed.
        case deviceFailed(retryAfter: Duration)
        /// Nothing gets through: no connection, no answer, or refused credentials.
        case serviceFailed(retryAfter: Duration)
    }

    public var outcome: Outcome
    /// For operators, such as `status 403, InvalidProviderToken`. It is one short line, and never
    /// has a key, a token or a message's text.
    public var reason: String

    public init(_ outcome: Outcome, reason: String) {
        self.outcome = outcome
        self.reason = reason
    }
}
