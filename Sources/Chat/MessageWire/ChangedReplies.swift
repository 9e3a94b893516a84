public import Base

/// An entry has added, deleted or edited a reply, so the thread's followers must learn what they
/// have unread.
///
/// A thread can have thousands of followers, and most are offline. So this names none: the leader
/// finds the connected ones, and counts for them, when it makes the events.
public struct ChangedReplies: Hashable, Sendable {
    public enum Cause: Hashable, Sendable {
        /// The entry is a reply. Without mentions, it is relevant only to followers.
        case reply(hasMentions: Bool)
        /// The entry deletes or edits this reply.
        case amendment(of: SequenceNumber)
    }

    public let chat: ChatID
    /// The thread's first message.
    public let thread: SequenceNumber
    /// The entry, and the log index of its command.
    public let seq: SequenceNumber
    public let index: LogIndex
    public let cause: Cause

    public init(
        chat: ChatID, thread: SequenceNumber, seq: SequenceNumber, index: LogIndex, cause: Cause
    ) {
        self.chat = chat
        self.thread = thread
        self.seq = seq
        self.index = index
        self.cause = cause
    }
}
