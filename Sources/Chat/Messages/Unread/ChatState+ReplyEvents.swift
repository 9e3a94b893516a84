internal import Base
internal import ChatTypes
internal import MessageWire

// Tells a thread's followers what they have unread after a reply, or after its deletion or edit.
//
// The leader counts when it streams the entry, and has only the present state. Suppose that reply
// 42 and message 43 are applied together. The chat's counts include 43 by then, and a device would
// add 43 again when that entry arrives. So the frame after 42 has only the thread's counts, which
// devices never add to, and the device fetches the chat's row.
//
// The events depend only on the effect and the state. So a new leader needs nothing from the old
// one, and a batch may end after any entry. The counts are not postponed to a later batch, because
// a change of leader would lose them.
extension ChatState {
    /// Adds the effect for the members in `told`, whose counts the newest entry may have changed.
    func announceReplies(
        in first: SequenceNumber, to told: [Int], under rules: MessageRules,
        into effects: inout [AppliedChange]
    ) {
        guard !told.isEmpty else { return }
        guard rules.has(.lateReplies) else {
            return announce(first, to: told, isAfterReading: false, under: rules, into: &effects)
        }
        let followers: [ChangedReplies.Follower] = told.map { member in
            members.read(at: member) { state in
                ChangedReplies.Follower(
                    user: state.user, read: state.read, threadRead: state.read(in: first))
            }
        }
        let change = ChangedReplies(
            chat: chat, thread: first, seq: head, index: changedAt, followers: followers)
        effects.append(.repliesChanged(change))
    }

    /// The events for those of the change's followers who are connected to one node.
    func events(
        after change: ChangedReplies, where isHere: (UserID) -> Bool, under rules: MessageRules
    ) -> [DeliveryEvent] {
        var laterReplies: [RecentMessage] = []
        if let recent {
            for message in recent.messages(after: change.seq) where message.thread == change.thread
            {
                laterReplies.append(message)
            }
        }
        var current = ThreadUpdate(
            chat: chat, thread: change.thread, isAfterReading: false, members: [])
        var late = current
        for follower in change.followers {
            guard let member = memberIndex(of: follower.user) else { continue }
            // A later reply brings its own frame, so a burst of replies is counted once.
            if laterReplies.contains(where: { members[member].isTold(of: $0) }) { continue }
            // This check comes last, because each user who passes it counts towards a batch's size.
            guard isHere(follower.user) else { continue }
            let isCurrent = head == change.seq && members[member].changedAt <= change.index
            let present = concerns(of: member, under: rules)
            var state = present.state(of: change.thread, followsByDefault: kind == .direct)
            state.read = follower.threadRead
            let told = ThreadUpdate.Member(
                user: follower.user, read: follower.read,
                left: isCurrent ? present.unread.counts : UnreadCounts(), state: state)
            if isCurrent { current.members.append(told) } else { late.members.append(told) }
        }
        var events: [DeliveryEvent] = []
        if !current.members.isEmpty { events.append(.threadChanged(current)) }
        if !late.members.isEmpty { events.append(.threadChangedEarlier(late)) }
        return events
    }
}

extension MemberState {
    /// Whether the reply's effect certainly names this member.
    fileprivate func isTold(of reply: RecentMessage) -> Bool {
        guard let first = reply.thread, let index = thread(first) else { return false }
        return reply.author == user || threads[index].follows(reply.seq)
    }
}
