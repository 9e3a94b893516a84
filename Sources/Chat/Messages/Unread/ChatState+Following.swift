internal import Base
internal import ChatTypes
internal import MessageWire

// Who follows which thread. Since format 4.
//
// A member follows if she wrote the first message or a reply, if a reply has named her, or if the
// chat is direct. She can also choose. Only `apply` decides this, so a late device cannot undo a
// choice. Following counts from the reply or the call that began it. Since format 5, the first
// reply also makes those follow whom the first message names.
extension ChatState {
    /// The thread positions of all members together. The limit bounds the size of a row.
    static let threadPositionsMaximum = 32_768

    /// Notes the chat's newest message for all whom it concerns, and for its author. Call it after
    /// its mentions are noted.
    ///
    /// - Returns: the indexes of these members.
    mutating func recordReply(
        _ reply: RecentMessage, in thread: OpenThread, under rules: MessageRules
    ) -> [Int] {
        let writers = thread.replies.writers
        var (concerned, writer) = ([Int](), 0)
        for member in members.indices {
            let user = members[member].user
            while writer < writers.count, writers[writer] < user { writer += 1 }
            let hasWritten = writer < writers.count && writers[writer] == user
            let (known, isOwn) = (members[member].thread(thread.first), user == reply.author)
            let choice = isOwn ? nil : known.flatMap { members[member].threads[$0].choice }
            let follows = choice ?? (isOwn || hasWritten || kind == .direct)
            let isNamed = !follows && choice == nil && thread.named?.users.contains(user) == true
            guard follows || isNamed || members[member].attends(to: reply) else { continue }
            let index = members[member].openThread(
                thread.first, limit: rules.limits.threadPositionsMaximum, for: reply.author)
            if follows { members[member].threads[index].follow(after: beforeHead, choice: choice) }
            if isNamed, let author = thread.named?.by {
                members[member].threads[index].firstMention =
                    MemberThread.FirstMention(author: author, followsAfter: beforeHead)
            }
            members[member].threads[index].record(reply, isOwn: isOwn)
            concerned.append(member)
        }
        limitThreads()
        return concerned
    }

    /// Notes that a reply mentions a member. The newest entry is that reply, or an edit of it.
    mutating func recordMention(
        of member: Int, in reply: RecentMessage, isByName: Bool, under rules: MessageRules
    ) {
        guard let first = reply.thread, reply.seq > members[member].joined else { return }
        let wasUnread = members[member].hasUnread(reply)
        let index = members[member].openThread(
            first, limit: rules.limits.threadPositionsMaximum, for: reply.author, isChosen: isByName
        )
        // An unfollow reads all earlier replies, so an edit of one of them does not undo it.
        let known = members[member].threads[index]
        if isByName, known.choice != false || reply.seq > known.position.read {
            members[member].threads[index].follow(after: beforeHead, choice: true)
        }
        members[member].threads[index].position.recordMention(in: reply, among: authors)
        members[member].threads[index].record(reply, isOwn: false)
        guard reply.seq < head, !wasUnread, members[member].hasUnread(reply) else { return }
        recordUnread(reply, for: member, under: rules)
    }

    /// Begins or ends following at a member's call. Ending it also marks the thread as read.
    mutating func choose(
        _ following: Following, at index: LogIndex, under rules: MessageRules,
        knowing findings: Findings, into effects: inout [AppliedChange]
    ) throws(MessageRefusal) {
        guard let member = memberIndex(of: following.user) else { throw .notFound }
        // Right after an upgrade, this command can arrive before the group's new rules.
        if recent == nil { beginRecentMessages() }
        let (first, lowest) = (following.thread, lowestReadable(by: member))
        let thread = try thread(
            of: first, from: lowest, knowing: (findings.target, findings.amendments), under: rules)
        let slot = members[member].openThread(
            first, limit: rules.limits.threadPositionsMaximum, isChosen: true)
        members[member].changedAt = index
        // Without a reply, the first message gives the thread its place in her list of threads.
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

    /// The members who have a position in the thread that lies before `seq`.
    func members(in first: SequenceNumber, before seq: SequenceNumber) -> [Int] {
        members.indices.filter {
            members[$0].thread(first) != nil && members[$0].read(in: first) < seq
        }
    }

    /// If there are too many thread positions, drops an eighth of them, so that it seldom sorts.
    mutating func limitThreads() {
        let count = members.reduce(0) { $0 + $1.threads.count }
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
