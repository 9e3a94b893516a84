import Base
import ChatWire

/// Each count of unread messages and mentions that a device was told equals what the chat's log
/// gives. Deleted messages do not count, nor in a row those of a user whom the reader has blocked.
///
/// The workload's clients act at the same time, so some counts have only bounds, and they use no
/// threads. In the simulator, `Readers` check all rules of counting under this name.
enum CountsAreExact {
    struct Told: Sendable {
        let user: UserID
        let chat: ChatID
        let read: SequenceNumber
        /// The chat's head was one of these. There are several only if the session skipped entries.
        var heads: ClosedRange<UInt64>
        let unread: UInt64
        let mentions: UInt64
        let hasMore: Bool
        /// From the request for a row to its answer. Nil for a frame, which knows no blocks.
        var times: ClosedRange<WorldTime>?
    }

    /// A count that lies between what must count and what may.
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
        /// Only for lookups.
        let sends: [ClientMessageID: [History.Send]]
        /// Where each message was deleted. Only for lookups.
        var deletions: [EntryPlace: UInt64] = [:]
    }

    /// A count of mentions stops here.
    private static let mentionsMaximum: UInt64 = 64
    /// A little under the time limit of a request, because clocks drift.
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
            // Nobody may have read a chat that all have left.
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
                // After a mark among the older messages, all that follow it may count.
                older.add(must: must, may: true)
            }
            let isNamed = entry.mentionsAll || entry.mentions.contains(told.user)
            // A message that was only seen deleted does not say whom it mentioned.
            guard entry.from != told.user, isNamed || entry.isDeleted else { continue }
            let effects = effects(of: entry, on: told.user, judge)
            guard effects.contains(true) else { continue }
            // A full list may drop its oldest mentions, so only the newest must count.
            namingCount += 1
            mentions.add(
                must: must && isNamed && effects == [true] && namingCount <= mentionsMaximum,
                may: may)
        }
        if told.hasMore {
            // Older messages count as one while a blocked user has written.
            let mayBlock = history.blocks.contains { $0.by == told.user }
            guard mayBlock, older.highest > 0 else { return false }
            older.lowest = min(older.lowest, 1)
        }
        let unread = Bounds(
            lowest: recent.lowest + older.lowest, highest: recent.highest + older.highest)
        mentions.highest = min(mentions.highest, mentionsMaximum)
        return unread.contains(told.unread) && mentions.contains(told.mentions)
    }

    /// Whether the count knows of a block of `sender`.
    private static func blockStates(of sender: UserID, for told: Told, _ judge: Judge) -> Set<Bool>
    {
        guard let times = told.times else { return [false] }
        return judge.blocks.states(
            of: told.user, toward: sender, from: times.lowerBound, to: times.upperBound)
    }

    /// Whether the message became a mention of `user` if it names her.
    private static func effects(of entry: EntryFrame, on user: UserID, _ judge: Judge) -> Set<Bool>
    {
        guard !judge.history.blocks.isEmpty else { return [true] }
        let send = entry.clientID.flatMap { judge.sends[$0]?.first }
        let end = send?.acceptedAt == nil ? nil : send?.completed
        let states = judge.blocks.states(
            of: user, toward: entry.from, from: send?.invoked ?? .start, to: end)
        // All mentions count if the question about blocks has run into its time limit.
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
