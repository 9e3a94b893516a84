/// Why the mail server or the operator's webhook has not accepted a message for a user, such as a
/// security notice or a code that resets a password.
public struct DeliveryFailure: Hashable, Sendable {
    /// The cause, for the log. It contains no secret.
    public let reason: String
    /// Whether a retry would fail too.
    public let isFinal: Bool
    /// Set if the mail server has refused this address, in which case mails to others may still
    /// succeed.
    public let refusedRecipient: String?
    /// How long a hook has asked, with `Retry-After`, to get no requests.
    public var retryAfter: Duration = .zero
    /// Whether the whole mail has left and no reply has come, so the server may deliver it.
    public var mayHaveArrived: Bool = false

    public init(reason: String, isFinal: Bool = false, refusedRecipient: String? = nil) {
        self.reason = reason
        self.isFinal = isFinal
        self.refusedRecipient = refusedRecipient
    }
}
