public import Base

/// The effect of a message command. Every replica reports it, but only the leader delivers it, so
/// it does not contain the entry. `MessageMachine` adds the entry where it is needed, see
/// `DeliveryEvent`.
public enum AppliedChange: Hashable, Sendable {
    /// The entry at `seq` was added to a chat. `readers` are the members as of that entry, in
    /// order. `removed` can read nothing from this entry on.
    case appended(chat: ChatID, seq: SequenceNumber, readers: [UserID], removed: UserID?)
    /// A user's delivered or read position moved forward to these values, and `left` is what
    /// remains unread. If `hasReceipt` is false, the other members learn of the move from the
    /// effect `receipts` of the same command.
    case marked(Mark, left: UnreadCounts, hasReceipt: Bool)
    /// All positions that one command has moved in a large chat.
    case receipts(chat: ChatID, [Mark])
    /// Some members' unread counts or read positions in a thread have changed.
    case threadChanged(ThreadUpdate)
    /// Like `threadChanged`, but the leader has yet to count.
    case repliesChanged(ChangedReplies)
    /// A deletion, an erasure or an edit of mentions may have lowered the unread counts of these
    /// members. The marks name the members and their read positions, which have not moved. No frame
    /// is sent for this effect: it serves to correct the badges of push notifications. `author` has
    /// written the deleted or edited message, and is nil for an erasure.
    case retracted([Mark], author: UserID?)
    /// A member has written in a chat or read a group chat for the first time. If the chat was a
    /// chat request to this user, that accepts it.
    case answered(chat: ChatID, user: UserID, membersVersion: UInt64)
    /// The chat was deleted by the entry at `seq`, which is delivered to nobody. `members` were its
    /// members until then.
    case deleted(chat: ChatID, seq: SequenceNumber, members: [UserID])
}
