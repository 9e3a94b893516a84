internal import Base
internal import ChatTypes
internal import MessageWire

// Counts a member's unread messages: the rule over the recent ones, plus the sums of the older.
extension Concerns {
    /// What is unread in some columns.
    struct Tally: Sendable {
        var counts = UnreadCounts()
        /// When the first counted message expires.
        var recount: WallTime?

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

    /// What is unread in all columns, without the mentions.
    var unreadMessages: Tally {
        var tally = Tally()
        count(member.main, of: nil, into: &tally)
        for thread in member.threads where thread.mayHaveUnread {
            let before = tally.counts.total
            count(thread.position, of: thread.first, into: &tally)
            if thread.hasDisplacedUnread, tally.counts.total > before {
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

    /// Her unread mentions in all columns, ascending. One that `recent` no longer has may have
    /// expired unnoticed, if a retention was set after it was sent.
    var mentions: [SequenceNumber] {
        let all = member.allMentions
        return all.isEmpty ? all : all.filter(isPresent(mention:)).sorted()
    }

    /// No unread message lies after this position; nil if she has none.
    var newestUnread: SequenceNumber? {
        recent.messages.last(where: isUnread)?.seq
            ?? ([member.main] + member.threads.map(\.position))
            .compactMap { $0.older.flatMap(presentPart)?.last }.max()
    }

    /// - Parameter followsByDefault: whether she follows the thread unless she has chosen not to.
    func state(of first: SequenceNumber, followsByDefault: Bool) -> ThreadState {
        guard let thread = member.thread(first).map({ member.threads[$0] }) else {
            return ThreadState(read: member.threadsRead, isFollowing: followsByDefault)
        }
        var tally = Tally()
        if thread.mayHaveUnread { count(thread.position, of: first, into: &tally) }
        let mentionsCount = thread.position.mentions.count(where: isPresent(mention:))
        return ThreadState(
            read: thread.position.read, unread: UInt64(tally.counts.total),
            mentions: UInt64(min(mentionsCount, ReadPosition.mentionsMaximum)),
            isFollowing: thread.choice ?? (thread.isFollowed || followsByDefault))
    }

    private func count(_ position: ReadPosition, of first: SequenceNumber?, into tally: inout Tally)
    {
        // The blocked and erased authors among her recent messages.
        var unheard: [UserID] = []
        let last = first.flatMap(member.thread).map { member.threads[$0].last }
        for message in recent.messages(after: max(position.read, hidden.cleared)) {
            if let last, message.seq > last { break }
            guard message.thread == first else { continue }
            if isUnread(message) {
                let end = expiry.end(of: message.lifetime)
                tally.add(1, isAfterRead: message.seq > member.read, until: end)
            } else if position.older != nil, !hears(message.author), member.hasUnread(message) {
                unheard.append(message.author)
            }
        }
        if let older = position.older { count(older, beside: unheard, into: &tally) }
    }

    /// - Parameter unheard: the blocked and erased authors among her recent unread messages.
    private func count(_ all: OlderMessages, beside unheard: [UserID], into tally: inout Tally) {
        guard let older = presentPart(of: all) else { return }
        // A sum of several authors may be a flood by a blocked sender without a separate sum. Such
        // a sum must not count, nor hide that something waits.
        let isDoubtful =
            older.sums.contains { $0.author == nil }
            && unheard.contains { user in !all.sums.contains { $0.author == user } }
        var count = older.count
        if isDoubtful {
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

    /// Whether she has cleared a part of `OlderMessages`, so that `lookUpCleared` may lower it.
    var needsHistory: Bool {
        hidden.cleared > member.read && member.main.older?.after(hidden.cleared) != nil
    }

    /// Lowers the older messages of the main column to the number of messages that she has not
    /// cleared. Her position stays, since others would get a receipt.
    mutating func lookUpCleared(
        in cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) {
        guard needsHistory else { return }
        member.limitOlder(
            after: hidden.cleared, ord: try cursor.ord(at: hidden.cleared, load), in: recent)
    }
}
