package import Base

/// Whether the mail server takes this node's mails, for the problem `mail_failing`.
package struct MailHealth: Sendable {
    /// A quiet node may send no further mail that would show a repair.
    private static let memory: Duration = .seconds(3_600)

    private var last: (reason: String, time: Instant)?

    package init() {}

    /// - Parameter failure: nil for an accepted mail.
    package mutating func note(_ failure: DeliveryFailure?, at now: Instant) {
        // A mistyped address is nothing that an operator could repair.
        guard failure?.concernsRecipient != true else { return }
        last = failure.map { ($0.reason, now) }
    }

    package func problem(at now: Instant) -> String? {
        guard let last, now < last.time + Self.memory else { return nil }
        return "the mail server takes no mail: \(last.reason)"
    }
}
