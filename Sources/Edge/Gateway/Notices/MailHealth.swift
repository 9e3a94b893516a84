import Base

/// Whether the mail server takes this node's mails. If not, operators see the problem
/// `mail_failing`.
package struct MailHealth: Sendable {
    /// How long a failure is reported. It must expire, because a quiet node may send no further
    /// mail that would show that the server works again.
    private static let reportedDuration: Duration = .seconds(3_600)
    /// Up to this many refused recipients in a row are no problem, since users mistype addresses.
    /// More are reported, because servers also report the sender's faults as refused recipients.
    private static let refusedRecipientsMaximum = 2

    private var last: (reason: String, time: Instant)?
    /// The addresses that were refused since the last accepted mail.
    private var refusedRecipients: [String] = []

    package init() {}

    /// - Parameter failure: nil for an accepted mail.
    package mutating func record(_ failure: DeliveryFailure?, at now: Instant) {
        guard let failure else { return self = MailHealth() }
        if let recipient = failure.refusedRecipient?.lowercased() {
            if refusedRecipients.contains(recipient) { return }
            if refusedRecipients.count < Self.refusedRecipientsMaximum {
                return refusedRecipients.append(recipient)
            }
        }
        last = (failure.reason, now)
    }

    package func problem(at now: Instant) -> String? {
        guard let last, now < last.time + Self.reportedDuration else { return nil }
        return "the mail server takes no mail: \(last.reason)"
    }
}
