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
// one, and a batch may end after any entry.
extension ChatState {
    /// Adds the effect of the newest entry, which has changed this thread.
    ///
    /// - Parameter told: the members for whom every replica counts before `Feature.lateReplies`.
    func announceReplies(
        in first: SequenceNumber, after cause: ChangedReplies.Cause, to told: () -> [Int],
        under rules: MessageRules, into effects: inout [AppliedChange]
    ) {
        guard rules.has(.lateReplies) else {
            return announce(first, to: told(), isAfterReading: false, under: rules, into: &effects)
        }
        let change = ChangedReplies(
            chat: chat, thread: first, seq: head, index: changedAt, cause: cause)
        effects.append(.repliesChanged(change))
    }

    /// The events for the members who are connected to one node. A member who has read or
    /// unfollowed the thread since may get none, because that has its own frame.
    func events(
        after change: ChangedReplies, where isHere: (UserID) -> Bool, under rules: MessageRules
    ) -> [DeliveryEvent] {
        // A later reply brings its own frame, so a burst of replies is counted once.
        let later: SequenceNumber? = lastReply(in: change.thread, after: change.seq)
        if later != nil, change.cause == .reply(hasMentions: false) { return [] }
        var current = ThreadUpdate(
            chat: chat, thread: change.thread, isAfterReading: false, members: [])
        var late: ThreadUpdate = current
        for member in members.indices {
            guard let index: Int = members[member].thread(change.thread),
                members[member].threads[index].isAffected(by: change)
            else { continue }
            if let later, members[member].threads[index].includes(later) { continue }
            guard isHere(members[member].user) else { continue }
            let isCurrent: Bool = head == change.seq && members[member].changedAt <= change.index
            let present: Concerns = concerns(of: member, under: rules)
            let told = ThreadUpdate.Member(
                user: members[member].user, read: members[member].read,
                left: isCurrent ? present.unread.counts : UnreadCounts(),
                state: present.state(of: change.thread, followsByDefault: kind == .direct))
            if isCurrent { current.members.append(told) } else { late.members.append(told) }
        }
        var events: [DeliveryEvent] = []
        if !current.members.isEmpty { events.append(.threadChanged(current)) }
        if !late.members.isEmpty { events.append(.threadChangedEarlier(late)) }
        return events
    }

    /// Looks only at the recent messages.
    private func lastReply(in first: SequenceNumber, after seq: SequenceNumber) -> SequenceNumber? {
        guard let recent else { return nil }
        var last: SequenceNumber?
        for message in recent.messages(after: seq) where message.thread == first {
            last = message.seq
        }
        return last
    }
}

extension MemberThread {
    /// The author of a reply is affected too, because writing it begins the following.
    fileprivate func isAffected(by change: ChangedReplies) -> Bool {
        switch change.cause {
        case .reply: includes(change.seq)
        case .amendment(let reply): position.read < reply
        }
    }
}
