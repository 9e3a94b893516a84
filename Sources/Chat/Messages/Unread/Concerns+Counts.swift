internal import Base
internal import ChatTypes
internal import MessageWire

// Counts a member's unread messages. Each of the chat's newest messages (`RecentMessages`) is
// checked by itself. Of earlier unread messages the state has only a few counts by author, called
// sums (`OlderMessages`), which are added to the result.
//
// A member can clear a chat up to some entry, which hides those messages from that member alone.
// `hidden` has that position, and the users whom the member has blocked. The member `hears` an
// author who is neither blocked nor erased. A message is *present* if the member hears its author,
// and it is neither cleared nor expired.
extension Concerns {
    /// The unread counts while they are added up.
    struct Tally: Sendable {
        var counts = UnreadCounts()
        /// When the first of the unread messages expires.
        var recount: WallTime?

        /// Messages after the member's read position in the main conversation (`isAfterRead`) are
        /// counted apart from the unread replies before it. `end` is when the first of them
        /// expires.
        fileprivate mutating func add(_ count: UInt64, isAfterRead: Bool, until end: WallTime?) {
            if isAfterRead {
                counts.messages = UInt32(clamping: UInt64(counts.messages) + count)
            } else {
                counts.replies = UInt32(clamping: UInt64(counts.replies) + count)
            }
            recordEnd(end)
        }

        mutating func addMention(isAfterRead: Bool) {
            let maximum = UInt8(ReadPosition.mentionsMaximum)
            if isAfterRead {
                counts.mentions = min(counts.mentions + 1, maximum)
            } else {
                counts.repliesMentions = min(counts.repliesMentions + 1, maximum)
            }
        }

        mutating func recordEnd(_ end: WallTime?) {
            if let end { recount = min(recount ?? end, end) }
        }
    }

    /// What is unread in the main conversation and all threads, without the counts of mentions.
    var unreadMessages: Tally {
        var tally = Tally()
        let ignored = countRecent(after: member.unreadAfter, into: &tally) { _ in true }
        if let older = member.main.older { count(older, of: nil, beside: ignored, into: &tally) }
        for index in member.threads.indices where member.threads[index].mayHaveUnread {
            guard let older = member.threads[index].position.older else { continue }
            let before = tally.counts.total
            count(older, of: member.threads[index].first, beside: ignored, into: &tally)
            if member.threads[index].hasDisplacedUnread, tally.counts.total > before {
                tally.counts.hasMore = true
            }
        }
        return tally
    }

    var unread: Tally {
        var tally = unreadMessages
        for seq in mentions { tally.addMention(isAfterRead: seq > member.read) }
        return tally
    }

    /// The member's unread mentions in the main conversation and all threads, ascending. The list
    /// may include an expired message that `recent` no longer has, if the retention was set only
    /// after that message was sent.
    var mentions: [SequenceNumber] {
        let all = member.allMentions
        return all.isEmpty ? all : all.filter(isPresent(mention:)).sorted()
    }

    /// No unread message lies after this position; nil if the member has none.
    var newestUnread: SequenceNumber? {
        recent.messages.last(where: isUnread)?.seq
            ?? ([member.main] + member.threads.map(\.position))
            .compactMap { $0.older.flatMap(presentPart)?.last }.max()
    }

    /// - Parameter followsByDefault: whether the member follows the thread without having made a
    ///   choice.
    func state(of first: SequenceNumber, followsByDefault: Bool) -> ThreadState {
        guard let thread = member.thread(first).map({ member.threads[$0] }) else {
            return ThreadState(read: member.threadsRead, isFollowing: followsByDefault)
        }
        var tally = Tally()
        if thread.mayHaveUnread {
            let ignored = countRecent(after: thread.position.read, into: &tally) { $0 == first }
            if let older = thread.position.older {
                count(older, of: first, beside: ignored, into: &tally)
            }
        }
        let mentionsCount = thread.position.mentions.count(where: isPresent(mention:))
        return ThreadState(
            read: thread.position.read, unread: UInt64(tally.counts.total),
            mentions: UInt64(min(mentionsCount, ReadPosition.mentionsMaximum)),
            isFollowing: thread.choice ?? (thread.isFollowed || followsByDefault))
    }

    /// Counts the unread ones among the recent messages after `seq`, in one pass for all threads.
    /// Returns those that would be unread if their authors were not blocked or erased.
    ///
    /// - Parameter isCounted: gets a thread's first message, or nil for the main conversation.
    private func countRecent(
        after seq: SequenceNumber, into tally: inout Tally,
        in isCounted: (SequenceNumber?) -> Bool
    ) -> [RecentMessage] {
        var ignored: [RecentMessage] = []
        // The previous reply's thread, and its index in `member.threads`. Replies come in runs.
        var known: (first: SequenceNumber, index: Int?) = (.zero, nil)
        for message in recent.messages(after: max(seq, hidden.cleared))
        where message.author != member.user && isCounted(message.thread) {
            var hasDisplacedUnread = false
            if let first = message.thread {
                if first != known.first { known = (first, member.thread(first)) }
                guard let index = known.index, member.threads[index].hasUnread(message.seq) else {
                    continue
                }
                hasDisplacedUnread = member.threads[index].hasDisplacedUnread
            } else if message.seq <= member.read {
                continue
            }
            if isPresent(message) {
                let end = expiry.end(of: message.lifetime)
                tally.add(1, isAfterRead: message.seq > member.read, until: end)
                // Another unread thread was dropped to make room for this one, and is not counted.
                if hasDisplacedUnread { tally.counts.hasMore = true }
            } else if !hears(message.author) {
                ignored.append(message)
            }
        }
        return ignored
    }

    /// Counts the older messages of the thread with this first message, or of the main conversation
    /// for nil.
    ///
    /// - Parameter ignored: what `countRecent` has returned.
    private func count(
        _ all: OlderMessages, of first: SequenceNumber?, beside ignored: [RecentMessage],
        into tally: inout Tally
    ) {
        guard let older = presentPart(of: all) else { return }
        // A sum without an `author` mixes several authors. It may contain many messages of a
        // blocked sender who has no separate sum. It must not count in full, but must not hide
        // unread messages either. So it counts as one message, and sets `hasMore`.
        let mayCountHidden =
            older.sums.contains { $0.author == nil }
            && ignored.contains { message in
                message.thread == first && !all.sums.contains { $0.author == message.author }
            }
        var count = older.count
        if mayCountHidden {
            count = min(count, older.sums.reduce(1) { $0 + ($1.author == nil ? 0 : $1.count) })
            tally.counts.hasMore = true
        }
        let end = older.sums.lazy.compactMap { expiry.end(of: $0.lifetime) }.min()
        tally.add(count, isAfterRead: older.last > member.read, until: end)
    }

    /// The sums that are not wholly cleared, expired, blocked or erased.
    private func presentPart(of older: OlderMessages) -> OlderMessages? {
        older.after(hidden.cleared)?.keeping {
            $0.author.map(hears) != false && !expiry.hasEnded($0.lifetime)
        }
    }

    private func isPresent(mention seq: SequenceNumber) -> Bool {
        if let message = recent[seq] { return isPresent(message) }
        return seq > hidden.cleared && !expiry.hasEnded(mentioning.lifetimes[seq])
            && (hidden.blocked.isEmpty || mentioning.authors.author(of: seq).map(hears) != false)
    }

    // MARK: Clearing

    /// Whether the member has cleared the chat up to a point among the `OlderMessages`, so that
    /// `lookUpCleared` may lower their count.
    var needsHistory: Bool {
        hidden.cleared > member.read && member.main.older?.after(hidden.cleared) != nil
    }

    /// Lowers the count of older messages in the main conversation to the number that the member
    /// has not cleared. The read position stays, since moving it would send others a read receipt.
    mutating func lookUpCleared(
        in cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) {
        guard needsHistory else { return }
        member.limitOlder(
            after: hidden.cleared, ord: try cursor.ord(at: hidden.cleared, load), in: recent)
    }
}
