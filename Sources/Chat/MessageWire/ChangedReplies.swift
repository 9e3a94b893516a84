public import Base

/// An entry has added, deleted or edited a reply, and these members must learn what is unread now.
///
/// A thread can have thousands of followers, and most are offline. So this has no counts: the
/// leader counts for the connected followers when it makes the events.
public struct ChangedReplies: Hashable, Sendable {
    /// A member's read positions as of the entry. The present ones may be further on, and must not
    /// reach a device before the frames of the marks in between.
    public struct Follower: Hashable, Sendable {
        public let user: UserID
        public let read: SequenceNumber
        public let threadRead: SequenceNumber

        public init(user: UserID, read: SequenceNumber, threadRead: SequenceNumber) {
            self.user = user
            self.read = read
            self.threadRead = threadRead
        }
    }

    public let chat: ChatID
    /// The thread's first message.
    public let thread: SequenceNumber
    /// The entry, and the log index of its command.
    public let seq: SequenceNumber
    public let index: LogIndex
    /// Ascending by user.
    public let followers: [Follower]

    public init(
        chat: ChatID, thread: SequenceNumber, seq: SequenceNumber, index: LogIndex,
        followers: [Follower]
    ) {
        self.chat = chat
        self.thread = thread
        self.seq = seq
        self.index = index
        self.followers = followers
    }
}
