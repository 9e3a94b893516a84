internal import Base
internal import MessageWire

// The rule before `Feature.threadReadPositions`: a member's state lists the member's own messages
// after the read position `read`, so that they do not count as unread. If that list, `own`,
// overflows, `read` moves. Old log entries are still applied by this rule.

extension ChatState {
    /// Records that the newest entry is the member's own message. Returns how that has moved the
    /// member's positions, if at all. It does nothing in a chat that follows the newer rules, which
    /// count unread messages from the chat's list of its newest messages, `recent`.
    @inline(__always)
    mutating func recordOwnMessage(of member: Int, at index: LogIndex, _ rules: MessageRules)
        -> Mark?
    {
        guard recent == nil, let read = members[member].recordOwnMessage(at: head, ord: entries.ord)
        else {
            return nil
        }
        let mark = Mark(chat: chat, user: members[member].user, read: read)
        return raise(member, to: mark, at: index, under: rules, knowing: Findings())
    }
}

extension MemberState {
    /// Adds a message to `own`. If the list is then too long, it returns where `read` must move: to
    /// the oldest of these messages, and past those that follow it directly. With a smaller step,
    /// each further message of a member who keeps writing would move `read` again. `ord` is the
    /// number of messages in the chat up to this one.
    mutating func recordOwnMessage(at seq: SequenceNumber, ord: UInt64) -> SequenceNumber? {
        own.append(OwnMessage(seq: seq, ord: ord))
        guard own.count > Self.ownMessagesMaximum else { return nil }
        var last = 0
        while last + 1 < own.count, own[last + 1].seq == own[last].seq.next { last += 1 }
        return own[last].seq
    }
}
