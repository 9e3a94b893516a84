internal import Base
internal import ChatTypes
internal import MessageWire

// Who follows which thread, since format 4. All new replies in a followed thread count as unread
// for the member.
//
// A member follows a thread after writing its first message or a reply, after a reply has mentioned
// the member by name, and always in a direct chat. A member can also choose to follow or unfollow.
// Only the state machine decides this, so a device with outdated knowledge cannot undo a choice.
// Following applies from the reply or the call that began it, and not to earlier replies. Since
// format 5, users whom the first message mentions by name also follow the thread, from its first
// reply on.
//
// A member's "thread position" (`MemberThread`) says how far the member has read a thread, and
// whether the member follows it. Its `choice` is nil unless the member has followed or unfollowed
// explicitly, or a reply has mentioned the member by name. A `member` of type `Int` is an index
// into `members`.
//
// A reply visits all members, since a chat has no index from threads to followers. The leader
// counts what the followers have unread (`ChatState+ReplyEvents`), because most are offline.
//
// Following a message without replies shows only in the list of threads. In a page of messages it
// would need the field `replies`, for which clients would show an empty thread.
extension ChatState {
    /// The most thread positions of all members together. The limit bounds the size of a chat's
    /// state.
    static let threadPositionsMaximum = 32_768

    /// Records the chat's newest message, a reply, for its author and for all members to whom it is
    /// relevant. Call it after its mentions are recorded.
    ///
    /// - Returns: the indexes of these members.
    mutating func recordReply(
        _ reply: RecentMessage, in thread: OpenThread, under rules: MessageRules
    ) -> [Int] {
        let (writers, time) = (thread.replies.writers, entries.end.time)
        var (concerned, writer) = ([Int](), 0)
        let (first, before): (SequenceNumber, SequenceNumber) = (thread.first, beforeHead)
        for member in members.indices {
            let user = members[member].user
            while writer < writers.count, writers[writer] < user { writer += 1 }
            let hasWritten = writer < writers.count && writers[writer] == user
            let (known, isOwn) = (members[member].thread(first), user == reply.author)
            var choice: Bool?
            if let known, !isOwn { choice = members[member].threads.read(at: known) { $0.choice } }
            let follows = choice ?? (isOwn || hasWritten || kind == .direct)
            // For the first reply, `named` has the users whom the first message mentions by name.
            let isNamed = !follows && choice == nil && thread.named?.users.contains(user) == true
            guard follows || isNamed || known != nil && members[member].attends(to: reply) else {
                continue
            }
            let index: Int =
                known
                ?? members[member].openThread(
                    first, limit: rules.limits.threadPositionsMaximum, for: reply.author)
            if follows { members[member].threads[index].follow(after: before, choice: choice) }
            if isNamed, let author = thread.named?.by {
                members[member].threads[index].firstMention =
                    MemberThread.FirstMention(author: author, followsAfter: before)
            }
            members[member].threads[index].record(reply, at: time, isOwn: isOwn)
            concerned.append(member)
        }
        limitThreads()
        return concerned
    }

    /// Records that a reply mentions a member. The newest entry is that reply, or an edit of it.
    mutating func recordMention(
        of member: Int, in reply: RecentMessage, isByName: Bool, under rules: MessageRules
    ) {
        guard let first = reply.thread, reply.seq > members[member].joined else { return }
        let wasUnread = members[member].hasUnread(reply)
        let index = members[member].openThread(
            first, limit: rules.limits.threadPositionsMaximum, for: reply.author, isChosen: isByName
        )
        // Unfollowing marks all earlier replies as read. So a mention that an edit adds to such a
        // reply does not make the member follow again.
        let known = members[member].threads[index]
        if isByName, known.choice != false || reply.seq > known.position.read {
            members[member].threads[index].follow(after: beforeHead, choice: true)
        }
        members[member].threads[index].position.recordMention(in: reply, among: authors)
        let time: WallTime = reply.seq == head ? entries.end.time : reply.lifetime.start
        members[member].threads[index].record(reply, at: time, isOwn: false)
        guard reply.seq < head, !wasUnread, members[member].hasUnread(reply) else { return }
        recordUnread(reply, for: member, under: rules)
    }

    /// Begins or ends following at a member's call. Ending it also marks the thread as read.
    /// `findings` is what the leader has read about the thread in history files.
    mutating func choose(
        _ following: Following, at index: LogIndex, under rules: MessageRules,
        knowing findings: Findings, into effects: inout [AppliedChange]
    ) throws(MessageRefusal) {
        guard let member = memberIndex(of: following.user) else { throw .notFound }
        // Right after an upgrade to format 4, this command can arrive before the group's new rules.
        // The chat then switches to the unread counts of that format here.
        if recent == nil { beginRecentMessages() }
        let (first, lowest) = (following.thread, lowestReadable(by: member))
        let thread = try thread(
            of: first, from: lowest, knowing: (findings.target, findings.amendments), under: rules)
        let slot = members[member].openThread(
            first, limit: rules.limits.threadPositionsMaximum, isChosen: true)
        members[member].changedAt = index
        // If there is no reply yet, the time of the first message orders the thread in the member's
        // list of threads.
        if thread.replies.count == 0, let target = openTarget(at: first) ?? findings.target,
            let author = target.author, let time = target.facts?.lifetime?.start
        {
            members[member].threads[slot].activity.record(at: time, by: author)
        }
        var moved: Mark?
        if following.isOn {
            members[member].threads[slot].follow(after: head, choice: true)
            if let reply = thread.replies.lastReply, reply.seq >= lowest {
                members[member].threads[slot].activity.record(
                    at: reply.lifetime.start, by: reply.author)
            }
        } else {
            members[member].threads[slot].unfollow()
            let mark = Mark(chat: chat, user: following.user, read: head, in: .replies(to: first))
            moved = raise(member, to: mark, at: index, under: rules, knowing: findings)
        }
        limitThreads()
        if let moved { return announce(moved, of: member, under: rules, into: &effects) }
        announce(first, to: [member], isAfterReading: false, under: rules, into: &effects)
    }

    /// Tells members what they have unread now.
    ///
    /// - Parameter first: the first message of the thread that has changed; nil for all threads.
    func announce(
        _ first: SequenceNumber?, to told: [Int], isAfterReading: Bool, under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) {
        guard !told.isEmpty else { return }
        let states = told.map { member in
            let concerns = concerns(of: member, under: rules)
            return ThreadUpdate.Member(
                user: members[member].user, read: members[member].read,
                left: concerns.unread.counts,
                state: concerns.state(of: first ?? .zero, followsByDefault: kind == .direct))
        }
        effects.append(
            .threadChanged(
                ThreadUpdate(
                    chat: chat, thread: first, isAfterReading: isAfterReading, members: states)))
    }

    /// The members who have a position in the thread that begins at `first`, and have not read that
    /// thread as far as `seq`.
    func members(in first: SequenceNumber, before seq: SequenceNumber) -> [Int] {
        members.indices.filter {
            members[$0].thread(first) != nil && members[$0].read(in: first) < seq
        }
    }

    /// If the chat has too many thread positions, drops those with the lowest `worth`: first the
    /// threads that are read, and last those with unread replies. It drops an eighth of the limit
    /// at once, so that it seldom has to sort.
    mutating func limitThreads() {
        var count = 0
        for member in members.indices { count += members[member].threads.count }
        guard count > Self.threadPositionsMaximum else { return }
        var excess = count - Self.threadPositionsMaximum / 8 * 7
        let worths = members.flatMap { $0.threads.map(\.worth) }.sorted()
        let border = worths[excess]
        // Many threads can have the same worth as `border`, and only some of them go.
        excess -= worths.indices.lowerBound { worths[$0] < border }
        for member in members.indices {
            members[member].threads.removeAll { thread in
                guard thread.worth == border, excess > 0 else { return thread.worth < border }
                excess -= 1
                return true
            }
        }
    }

    private var beforeHead: SequenceNumber { SequenceNumber(head.rawValue - 1) }
}
