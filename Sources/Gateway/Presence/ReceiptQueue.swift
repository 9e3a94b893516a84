import Base
import ChatWire
import MembershipWire
import MessageWire

/// Receipts for the sessions of this node. Those of one member and one column are merged while they
/// wait.
///
/// They leave in batches, one batch at a time, so a later position never overtakes an earlier one.
struct ReceiptQueue: Sendable {
    struct Waiting: Sendable {
        var mark: Mark
        var recipients: [UserID]
    }

    private struct Reader: Hashable, Sendable {
        let chat: ChatID
        let user: UserID
        let thread: SequenceNumber?
    }

    private static let smallChatMembersMaximum = 256
    private static let smallChatDelay: Duration = .milliseconds(50)
    private static let largeChatDelay: Duration = .seconds(1)
    /// A batch ends with the receipt that reaches this number of recipients.
    private static let batchRecipientsMaximum = 1_024
    /// Beyond this number of waiting recipients, receipts are dropped.
    private static let recipientsMaximum = 1 << 18

    /// Only used for look-ups.
    private var waiting: [Reader: Waiting] = [:]
    private var recipientsCount = 0
    private var deadlines = DeadlineQueue<Reader>()
    private var batch: [Waiting] = []

    var nextDeadline: Instant? {
        batch.isEmpty ? deadlines.earliestNanoseconds.map(Instant.init(nanoseconds:)) : nil
    }

    mutating func add(_ mark: Mark, for recipients: [UserID], membersCount: Int, at now: Instant) {
        let reader = Reader(chat: mark.chat, user: mark.user, thread: mark.thread)
        let earlier = waiting[reader]
        let count = recipientsCount + recipients.count - (earlier?.recipients.count ?? 0)
        guard !recipients.isEmpty, count <= Self.recipientsMaximum else { return }
        recipientsCount = count
        waiting[reader] = Waiting(
            mark: earlier.map { mark.merged(with: $0.mark) } ?? mark, recipients: recipients)
        guard earlier == nil else { return }
        let isSmall = membersCount <= Self.smallChatMembersMaximum
        let delay = (isSmall ? Self.smallChatDelay : Self.largeChatDelay).nanoseconds
        // At a multiple of the delay, so that receipts share a batch.
        deadlines.set(reader, atNanoseconds: (now.nanoseconds / delay + 1) * delay)
    }

    /// Begins a batch if one is due.
    mutating func beginBatch(at now: Instant) -> [SignOfLife]? {
        guard let due = nextDeadline, due <= now else { return nil }
        var count = 0
        while count < Self.batchRecipientsMaximum,
            let reader = deadlines.popDue(atNanoseconds: now.nanoseconds),
            let next = waiting.removeValue(forKey: reader)
        {
            batch.append(next)
            count += next.recipients.count
        }
        recipientsCount -= count
        return batch.map {
            SignOfLife(.receipt, of: $0.mark.user, in: $0.mark.chat, to: $0.recipients)
        }
    }

    mutating func endBatch() -> [Waiting] {
        defer { batch = [] }
        return batch
    }
}
