/// Why a hook or the mail server has not accepted a code or a notice.
public struct DeliveryFailure: Hashable, Sendable {
    /// The cause, for the log. It contains no secret.
    public let reason: String
    /// Whether a retry would fail too.
    public let isFinal: Bool
    /// Set if the mail server has refused this address, so that other mails may pass.
    public let refusedRecipient: String?

    public init(reason: String, isFinal: Bool = false, refusedRecipient: String? = nil) {
        self.reason = reason
        self.isFinal = isFinal
        self.refusedRecipient = refusedRecipient
    }
}
