/// Why a hook or the mail server has not accepted a code or a notice.
public struct DeliveryFailure: Hashable, Sendable {
    /// For the log: it holds no secret.
    public let reason: String
    /// A repeat would fail too.
    public let isFinal: Bool
    /// The mail server blames the address or its mailbox, so other mails may pass.
    public let concernsRecipient: Bool

    public init(reason: String, isFinal: Bool = false, concernsRecipient: Bool = false) {
        self.reason = reason
        self.isFinal = isFinal
        self.concernsRecipient = concernsRecipient
    }
}
