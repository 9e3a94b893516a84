import Base
import ChatWire

/// Each count of unread messages and mentions that a device was told equals what the chat's log
/// gives. A deleted message is no mention, nor is one of a user whom the reader had blocked.
enum CountsAreExact {
    struct Told: Sendable {
        let user: UserID
        let chat: ChatID
        let read: SequenceNumber
        /// The chat's head was one of these. There are several only if the session skipped entries.
        var heads: ClosedRange<UInt64>
        let unread: UInt64
        let mentions: UInt64
    }

    /// The messages that others have sent to one user in a chat, up to a position.
    private struct Sums {
        var messages: UInt64 = 0
        /// Those that certainly mention the user, and those that may.
        var mentions: UInt64 = 0
        var possibleMentions: UInt64 = 0
    }

    /// What one user may count in one chat.
    private struct Tally {
        /// One element for each position, from 0 on. It knows nothing of deletions.
        var sums = [Sums()]
        /// The deleted messages among the possible mentions.
        var deletions: [(message: Int, at: Int)] = []
    }

    /// The most mentions that a member's state holds.
    private static let mentionsMaximum: UInt64 = 64
    /// A little under the time limit of a request, because clocks drift.
    private static let lookUpNanoseconds: Int64 = 9_000_000_000

    static func check(
        _ history: History, logs: SortedMap<ChatID, ChatLog>, into violations: inout [Violation]
    ) {
        let blocks = BlockRegisters(history)
        // Both are only for lookups.
        var known: [UserInChat: Tally] = [:]
        lazy var sends = Dictionary(grouping: history.sends, by: \.id)
        /// Whether the message counts as a mention of `user` if it names her.
        func effects(of entry: EntryFrame, on user: UserID) -> Set<Bool> {
            guard !history.blocks.isEmpty else { return [true] }
            let send = entry.clientID.flatMap { sends[$0]?.first }
            let end = send?.acceptedAt == nil ? nil : send?.completed
            let states = blocks.states(
                of: user, toward: entry.from, from: send?.invoked ?? .start, to: end)
            // All mentions count if the question about blocks has run into its time limit.
            let due = (send?.invoked ?? .start).advanced(by: lookUpNanoseconds)
            let mayBeUnasked = history.hasEarlierNodes || end.map { $0 >= due } ?? true
            return Set(states.map(!)).union(mayBeUnasked ? [true] : [])
        }
        for told in history.counts {
            // Nobody may have read a chat that all have left.
            guard let log = logs[told.chat], log.firstGap == nil,
                log.entries.count >= told.heads.upperBound
            else { continue }
            let key = UserInChat(told.user, in: told.chat)
            let tally =
                known[key] ?? tally(for: told.user, in: log) { effects(of: $0, on: told.user) }
            known[key] = tally
            if mentions(allowedIn: told, tally, history)?.contains(told.mentions) != true {
                violations.append(Violation("CountsAreExact", "\(told)"))
            }
        }
    }

    private static func tally(
        for user: UserID, in log: ChatLog, _ effects: (EntryFrame) -> Set<Bool>
    ) -> Tally {
        var (tally, sum) = (Tally(), Sums())
        for entry in log.entries.values {
            let isNamed = entry.mentionsAll || entry.mentions.contains(user)
            if entry.kind == .message, entry.from != user {
                sum.messages += 1
                // A message that was only seen deleted does not say whom it mentioned.
                let counts = isNamed || entry.isDeleted ? effects(entry) : []
                if isNamed, counts == [true] { sum.mentions += 1 }
                if counts.contains(true) { sum.possibleMentions += 1 }
            } else if entry.kind == .delete, let target = entry.target.map({ Int($0.rawValue) }),
                (1..<tally.sums.count).contains(target),
                tally.sums[target].possibleMentions > tally.sums[target - 1].possibleMentions
            {
                tally.deletions.append((target, tally.sums.count))
            }
            tally.sums.append(sum)
        }
        return tally
    }

    /// Nil if no head explains the number of unread messages.
    private static func mentions(
        allowedIn told: Told, _ tally: Tally, _ history: History
    ) -> ClosedRange<UInt64>? {
        let (sums, position) = (tally.sums, Int(clamping: told.read.rawValue))
        func read(at head: Int) -> Sums { sums[min(head, position)] }
        func unread(at head: Int) -> UInt64 { sums[head].messages - read(at: head).messages }
        // All heads with the right number have the same messages. Only their deletions differ.
        let heads = Int(told.heads.lowerBound)..<Int(told.heads.upperBound) + 1
        let first = heads.lowerBound { unread(at: $0) < told.unread }
        guard heads.contains(first), unread(at: first) == told.unread else { return nil }
        let last = heads.lowerBound { unread(at: $0) <= told.unread } - 1
        let deleted = tally.deletions.filter { $0.message > position && $0.at <= last }
        let possible = sums[first].possibleMentions - read(at: first).possibleMentions
        let certain = sums[first].mentions - read(at: first).mentions
        // A full list drops its oldest mentions, and they do not come back after a deletion.
        let isFull = possible > mentionsMaximum
        let lost = deleted.count {
            isFull || sums[$0.message].mentions > sums[$0.message - 1].mentions
        }
        let kept = min(certain, mentionsMaximum)
        let ended = history.hasEarlierNodes ? 0 : deleted.count { $0.at <= first }
        return (kept - min(kept, UInt64(lost)))...min(possible - UInt64(ended), mentionsMaximum)
    }
}

extension CountsAreExact.Told {
    init(_ row: ConversationHead, to user: UserID) {
        self.init(
            user: user, chat: row.chat, read: row.read,
            heads: row.head.rawValue...row.head.rawValue, unread: row.unread, mentions: row.mentions
        )
    }
}
