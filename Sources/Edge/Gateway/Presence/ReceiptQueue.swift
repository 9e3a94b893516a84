import Base
import ClientOperations
import MembershipWire
import MessageWire

/// The delivery and read receipts that wait for the sessions of this node, by chat.
///
/// A block or an open chat request withholds a receipt, and users can turn read receipts off. Only
/// the membership groups know of these. So receipts are sent in batches, each after one query that
/// asks who must not get them. A few batches can be under way, but each `Key` is in only one of
/// them, so a later position never overtakes an earlier one.
///
/// Chats take turns. A chat with more receipts than a batch holds goes back to the end of the
/// queue, so it delays other chats by one batch at most.
///
/// A chat request can withhold a delivery receipt and allow a read receipt, so the query asks twice
/// about a mark that moves both positions.
struct ReceiptQueue: Sendable {
    /// A large chat has two keys: one for each member's receipts, and one for its *summary*, which
    /// tells only the highest positions.
    fileprivate struct Key: Hashable, Sendable {
        let chat: ChatID
        let isSummary: Bool
    }

    /// The receipts that wait for the answer to one query.
    struct Batch: Sendable {
        fileprivate var parts: [(key: Key, receipts: [PendingReceipt])] = []
        /// The format in which the query was asked, which decides how its answer is read.
        fileprivate let format: ClusterFormat
        /// Whether the batch is full. More receipts then wait behind it, so the node sends its
        /// query at once, and does not wait for other messages to send with it.
        fileprivate(set) var isFull = false
    }

    /// The most batches under way. A query waits at the leader for a round of ReadIndex. With a
    /// single batch, receipts that arrive meanwhile would miss that round and wait for a whole
    /// further one.
    private static let batchesMaximum = 4
    /// How long receipts wait under overload. A member's `read` often follows `delivered` within
    /// this time, and one frame then carries both.
    private static let overloadDelay: Duration = .seconds(2)
    /// The limit of `size`, beyond which new receipts are dropped. Those of large chats are dropped
    /// from half of it on.
    private static let sizeMaximum = 1 << 19

    var sessions = ReceiptSessions()
    /// Whether new receipts wait for `overloadDelay`.
    var isDelaying = false
    /// The least time between two batches of new receipts, which bounds the node's rate of queries.
    var questionInterval: Duration = .zero
    /// Each of these chats is in `deadlines` or in a batch.
    private var chats: [Key: ChatReceipts] = [:]
    /// A measure of the queue's memory: the number of marks and of local members in all `chats`.
    private var size = 0
    private var deadlines = DeadlineQueue<Key>()
    /// The deadline that newly waiting chats share, so that they go into one batch.
    private var sharedDeadline = Instant(nanoseconds: 0)
    private var batchesCount = 0

    private var mayBeginBatch: Bool { batchesCount < Self.batchesMaximum }

    var nextDeadline: Instant? {
        mayBeginBatch ? deadlines.earliestNanoseconds.map(Instant.init(nanoseconds:)) : nil
    }

    /// - Parameter marks: they all belong to one chat.
    /// - Parameter readers: the chat's members on this node. They replace those of earlier marks.
    /// - Parameter writers: those of the readers who get summaries.
    mutating func add(
        _ marks: [Mark], for readers: [UserID], writers: [UserID], membersCount: Int,
        at now: Instant
    ) {
        let isSmall = membersCount <= ReceiptLimits.smallChatMaximum
        guard let chat = marks.first?.chat, size < Self.sizeMaximum / (isSmall ? 1 : 2) else {
            return
        }
        func add(isSummary: Bool) {
            let key = Key(chat: chat, isSummary: isSummary)
            let chatsCount = chats.count
            let growth = chats[key, default: ChatReceipts(isSummary: isSummary)]
                .add(marks, for: isSummary ? writers : readers, membersCount: membersCount)
            size += growth
            if chats.count > chatsCount { schedule(key, at: now) }
        }
        if !isSmall, !writers.isEmpty { add(isSummary: true) }
        if membersCount <= ReceiptLimits.audienceMaximum { add(isSummary: false) }
    }

    /// Begins a batch if one is due. Send `question` as a query, and pass the batch to `end` with
    /// the answer.
    mutating func beginBatch(for table: SessionTable, in format: ClusterFormat, at now: Instant)
        -> (batch: Batch, question: MembershipQuery)?
    {
        guard mayBeginBatch else { return nil }
        var (batch, signs, count) = (Batch(format: format), [SignOfLife](), 0)
        while count < ChatReceipts.turnRecipientsMaximum,
            let key = deadlines.popDue(atNanoseconds: now.nanoseconds),
            var chat = chats.removeValue(forKey: key)
        {
            size -= chat.size
            // A chat sends its receipts in rounds. A round has the marks that were waiting when it
            // began, and can take several of the chat's turns.
            guard chat.beginRound(at: now) else { continue }
            let receipts = chat.takeTurn(for: sessions, in: table)
            size += chat.size
            chats[key] = chat
            // Looking for recipients takes time too, even if there are none.
            count += max(chat.readers.count, receipts.reduce(0) { $0 + $1.recipients.count })
            for receipt in receipts { receipt.addSigns(in: format, to: &signs) }
            if receipts.isEmpty {
                schedule(key, at: now)
            } else {
                batch.parts.append((key, receipts))
            }
        }
        guard !signs.isEmpty else { return nil }
        batch.isFull = count >= ChatReceipts.turnRecipientsMaximum
        batchesCount += 1
        return (batch, .privacy(.withheld(signs)))
    }

    /// Returns the frames of the batch. If the query has failed (`rights` is nil), the batch is
    /// dropped, since any recipient may be blocked.
    mutating func end(
        _ batch: Batch, under rights: ReceiptRights?, for table: SessionTable, at now: Instant
    ) -> [ReceiptFrame] {
        var (frames, number) = ([ReceiptFrame](), 0)
        for (key, receipts) in batch.parts {
            schedule(key, at: now)
            guard let rights else { continue }
            for receipt in receipts {
                let (whole, readOnly) = receipt.allowed(by: rights, at: &number, in: batch.format)
                whole.addFrames(under: rights, &sessions, in: table, to: &frames)
                readOnly?.addFrames(under: rights, &sessions, in: table, to: &frames)
            }
        }
        batchesCount -= 1
        return frames
    }

    /// Gives a chat its next turn, or forgets it.
    private mutating func schedule(_ key: Key, at now: Instant) {
        guard let chat = chats[key] else { return }
        if chat.isInRound || now < chat.pausedUntil {
            let due = chat.isInRound ? now : chat.pausedUntil
            deadlines.set(key, atNanoseconds: due.nanoseconds)
        } else if chat.hasWaiting {
            if sharedDeadline < now { sharedDeadline = max(now, sharedDeadline + questionInterval) }
            let due = isDelaying ? sharedDeadline + Self.overloadDelay : sharedDeadline
            deadlines.set(key, atNanoseconds: due.nanoseconds)
        } else {
            size -= chat.size
            chats[key] = nil
        }
    }
}
