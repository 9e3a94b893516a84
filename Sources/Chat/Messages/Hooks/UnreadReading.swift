internal import Base
internal import MessageWire

/// Finds an `UnreadMessage` for each member who may have something unread in a span of entries, or
/// has joined within it. This only selects the members for whom a notification is worth checking
/// (`NoticeReading`), so it ignores blocks and expiry.
///
/// The parameter `load` reads from the history files. If an entry cannot be read, the error is a
/// `FlushedPlace`, which says where that entry is stored.
struct UnreadReading: EntryReading {
    /// A span of one chat's entries, and what is needed of that chat's state to check it.
    struct Source: Sendable {
        var span: ChatSpan
        let isDirect: Bool
        var members: [MemberState]
        /// The chat's newest messages, as its state keeps them for unread counts.
        let recent: RecentMessages?
        let history: ChatHistory

        /// Leaves out the work that is done already.
        ///
        /// A notification is postponed while its member seems to be using the app. A `Postponement`
        /// names these members, and says up to which entry all others have been dealt with. So the
        /// postponed members are checked for the whole span, and the others only for the later
        /// entries.
        func parts(leftBy postponement: Postponement?) -> [Source] {
            guard let postponement, postponement.through > span.after else { return [self] }
            let users = Set(postponement.users)
            var (postponed, others) = (self, self)
            postponed.members.removeAll { !users.contains($0.user) }
            others.members.removeAll { users.contains($0.user) }
            others.span.after = postponement.through
            return postponement.through < span.through ? [postponed, others] : [postponed]
        }

        /// Finds the unread messages from the chat's state alone, without reading entries.
        fileprivate func found(in recent: RecentMessages) -> [UnreadMessage] {
            let messages = recent.messages(after: span.after)
            let inSpan = messages.prefix { $0.seq <= span.through }
            var all: [UnreadMessage] = []
            // By index, so that a member's state is copied only if something may be found.
            for index in members.indices {
                let lastOlder: SequenceNumber = members[index].lastOlder
                let older: SequenceNumber? = lastOlder > span.after ? lastOlder : nil
                guard older != nil || !inSpan.isEmpty || members[index].joined > span.after else {
                    continue
                }
                let member: MemberState = members[index]
                if older != nil || inSpan.reversed().contains(where: { member.hasUnread($0) }),
                    let seq = messages.last(where: { member.hasUnread($0) })?.seq ?? older
                {
                    all.append(found(seq, for: member))
                } else if let joined = join(of: member) {
                    all.append(joined)
                }
            }
            return all
        }

        /// The member's addition to a group chat, if it lies in the span. It may notify too.
        private func join(of member: MemberState) -> UnreadMessage? {
            guard !isDirect, member.joined > span.after, member.joined <= span.through else {
                return nil
            }
            var join = UnreadMessage(
                chat: span.chat, user: member.user, seq: member.joined, mention: nil)
            join.isOnlyJoin = true
            return join
        }

        /// Finds the unread messages by reading the chat's entries. This is for a chat whose state
        /// has no `RecentMessages`. A chat gets that list with its first command after the cluster
        /// has reached format 4 (`ClusterFormat`).
        fileprivate func found(_ load: ChunkLoader) throws(FlushedPlace) -> [UnreadMessage] {
            var (all, cursor) = ([UnreadMessage](), EntryCursor(history))
            let last = try cursor.lastMessage(upTo: min(span.through, history.head), load)
            let newest = try cursor.lastMessage(upTo: history.head, load)
            for member in members {
                guard let inSpan = try cursor.message(notOf: member, upTo: last, load),
                    inSpan > max(span.after, member.read),
                    let seq = try cursor.message(notOf: member, upTo: newest, load)
                else { continue }
                all.append(found(seq, for: member))
            }
            return all
        }

        private func found(_ seq: SequenceNumber, for member: MemberState) -> UnreadMessage {
            let mentions = member.allMentions
            let isMentioned = mentions.contains { $0 > span.after && $0 <= span.through }
            return UnreadMessage(
                chat: span.chat, user: member.user, seq: seq,
                mention: isMentioned ? mentions.max() : nil)
        }
    }

    let sources: [Source]

    /// The node's main thread may answer this itself, unless a history file is needed.
    var isQuick: Bool { true }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var found: [UnreadMessage] = []
        for source in sources {
            if let recent = source.recent {
                found += source.found(in: recent)
            } else {
                found += try source.found(load)
            }
        }
        return .unread(found)
    }
}

extension MemberState {
    /// The highest `seq` in the member's `OlderMessages` of the main conversation and of all
    /// threads. These sum up the unread messages that have left `RecentMessages`.
    @inline(__always) fileprivate var lastOlder: SequenceNumber {
        var last: SequenceNumber = main.older?.last ?? .zero
        for index in threads.indices {
            last = max(last, threads[index].position.older?.last ?? .zero)
        }
        return last
    }
}

extension EntryCursor {
    /// The newest message up to `last` that the member has not written.
    ///
    /// `member.own` lists the member's own messages only after the read position. So a result at or
    /// before that position may be the member's own. That does no harm, because it is not unread.
    fileprivate mutating func message(
        notOf member: MemberState, upTo last: SequenceNumber?, _ load: ChunkLoader
    ) throws(FlushedPlace) -> SequenceNumber? {
        var found = last
        for own in member.own.reversed() where own.seq == found {
            found = try lastMessage(upTo: SequenceNumber(own.seq.rawValue - 1), load)
        }
        return found
    }
}
