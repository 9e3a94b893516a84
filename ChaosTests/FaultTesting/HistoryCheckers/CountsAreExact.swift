import Base
import ChatWire

/// Each count of unread messages and mentions that a device received agrees with the chat's log.
/// Deleted messages do not count. In a row of the chat list, messages of blocked users do not count
/// either.
///
/// The workload's clients act concurrently, so for some counts only bounds are known. These clients
/// use no threads. The simulator's `Readers` check all rules of counting, and report under the same
/// name.
enum CountsAreExact {
    struct Told: Sendable {
        let user: UserID
        let chat: ChatID
        let read: SequenceNumber
        /// The positions at which the chat's head may have been when the node counted. There are
        /// several only if the session skipped entries.
        var heads: ClosedRange<UInt64>
        let unread: UInt64
        let mentions: UInt64
        let hasMore: Bool
        /// From the request for a row of the chat list to its answer. Nil for a pushed frame, whose
        /// counts ignore blocks.
        var times: ClosedRange<WorldTime>?
    }

    /// The bounds of a count: `lowest` has the messages that must count, `highest` those that may.
    private struct Bounds {
        var lowest: UInt64 = 0
        var highest: UInt64 = 0

        mutating func add(must: Bool, may: Bool) {
            lowest += must ? 1 : 0
            highest += may ? 1 : 0
        }

        func contains(_ count: UInt64) -> Bool { lowest <= count && count <= highest }
    }

    private struct Judge {
        let history: History
        let blocks: BlockRegisters
        /// Only for lookups: its order is random.
        let sends: [ClientMessageID: [History.Send]]
        /// The `seq` of the entry that deleted each message. Only for lookups: its order is random.
        var deletions: [EntryPlace: UInt64] = [:]
    }

    /// The cluster counts at most this many mentions.
    private static let mentionsMaximum: UInt64 = 64
    /// A send may wait this long to learn who has blocked its sender. It is a little under the time
    /// limit of a request, because clocks drift.
    private static let lookUpNanoseconds: Int64 = 9_000_000_000

    /// - Returns: the number of counts that it compared with a log.
    static func check(
        _ history: History, logs: SortedMap<ChatID, ChatLog>, into violations: inout [Violation]
    ) -> Int {
        var count: Int = 0
        var judge = Judge(
            history: history, blocks: BlockRegisters(history),
            sends: Dictionary(grouping: history.sends, by: \.id))
        for entry in logs.values.lazy.flatMap(\.entries.values).reversed() {
            guard entry.kind == .delete, let target = entry.target else { continue }
            judge.deletions[EntryPlace(chat: entry.chat, seq: target)] = entry.seq.rawValue
        }
        for told in history.counts {
            // The log may be incomplete, because no client can read a chat that all have left.
            guard let log = logs[told.chat], log.firstGap == nil,
                log.entries.count >= told.heads.upperBound
            else { continue }
            count += 1
            if !told.heads.contains(where: { explains(told, at: $0, of: log, judge) }) {
                violations.append(Violation("CountsAreExact", "\(told)"))
            }
        }
        return count
    }

    /// Whether the counts are right for the log up to `head`.
    private static func explains(_ told: Told, at head: UInt64, of log: ChatLog, _ judge: Judge)
        -> Bool
    {
        let history = judge.history
        // The chat remembers its recent messages one by one, and of the older ones only a number.
        let recentCount = history.recentMessagesCount
        var (recent, older, mentions) = (Bounds(), Bounds(), Bounds())
        var (messagesCount, namingCount) = (0, UInt64(0))
        for entry in log.entries.values[Int(min(told.read.rawValue, head))..<Int(head)].reversed()
        where entry.kind == .message {
            let isDeleted =
                judge.deletions[EntryPlace(chat: entry.chat, seq: entry.seq)] ?? .max <= head
            let isBlocked = blockStates(of: entry.from, for: told, judge)
            let may = entry.from != told.user && !isDeleted && isBlocked.contains(false)
            let must = may && isBlocked == [false] && !history.mayHaveRetention
            messagesCount += 1
            if messagesCount <= recentCount {
                recent.add(must: must, may: may)
            } else {
                // If the read position lies among the older messages, the chat cannot tell them
                // apart, so all that follow it may count.
                older.add(must: must, may: true)
            }
            let isNamed = entry.mentionsAll || entry.mentions.contains(told.user)
            // A message that was only seen deleted does not say whom it mentioned.
            guard entry.from != told.user, isNamed || entry.isDeleted else { continue }
            let effects = effects(of: entry, on: told.user, judge)
            guard effects.contains(true) else { continue }
            // A full list of mentions may drop its oldest ones, so only the newest must count.
            namingCount += 1
            mentions.add(
                must: must && isNamed && effects == [true] && namingCount <= mentionsMaximum,
                may: may)
        }
        if told.hasMore {
            // A user who has blocked a sender may get `hasMore`, and the older messages may then
            // count as only one.
            let mayBlock = history.blocks.contains { $0.by == told.user }
            guard mayBlock, older.highest > 0 else { return false }
            older.lowest = min(older.lowest, 1)
        }
        let unread = Bounds(
            lowest: recent.lowest + older.lowest, highest: recent.highest + older.highest)
        mentions.highest = min(mentions.highest, mentionsMaximum)
        return unread.contains(told.unread) && mentions.contains(told.mentions)
    }

    /// The possible answers to whether the reader had blocked `sender` when the count was made.
    private static func blockStates(of sender: UserID, for told: Told, _ judge: Judge) -> Set<Bool>
    {
        guard let times = told.times else { return [false] }
        return judge.blocks.states(
            of: told.user, toward: sender, from: times.lowerBound, to: times.upperBound)
    }

    /// The possible answers to whether the message counts as a mention of `user`, if it names that
    /// user. It does not count if `user` had blocked the sender.
    private static func effects(of entry: EntryFrame, on user: UserID, _ judge: Judge) -> Set<Bool>
    {
        guard !judge.history.blocks.isEmpty else { return [true] }
        let send = entry.clientID.flatMap { judge.sends[$0]?.first }
        let end = send?.acceptedAt == nil ? nil : send?.completed
        let states = judge.blocks.states(
            of: user, toward: entry.from, from: send?.invoked ?? .start, to: end)
        // If the node's lookup of the blocks has timed out, all mentions count.
        let due = (send?.invoked ?? .start).advanced(by: lookUpNanoseconds)
        let mayBeUnasked = end.map { $0 >= due } ?? true
        return Set(states.map(!)).union(mayBeUnasked ? [true] : [])
    }
}

extension CountsAreExact.Told {
    init(_ row: ConversationHead, to user: UserID, during times: ClosedRange<WorldTime>) {
        self.init(
            user: user, chat: row.chat, read: row.read,
            heads: row.head.rawValue...row.head.rawValue, unread: row.unread,
            mentions: row.mentions, hasMore: row.hasMoreUnread, times: times)
    }
}
