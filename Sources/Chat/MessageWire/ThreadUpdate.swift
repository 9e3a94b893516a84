public import Base
public import ChatTypes

/// What some members have unread after something has changed for them in a thread.
public struct ThreadUpdate: Hashable, Sendable, ByteCodable {
    public struct Member: Hashable, Sendable, ByteCodable {
        public var user: UserID
        /// The member's read position in the main conversation.
        public var read: SequenceNumber
        /// What the member has unread in the whole chat.
        public var left: UnreadCounts
        /// The member's state in the thread. If the update is about all threads, only `state.read`
        /// has a meaning.
        public var state: ThreadState

        public init(user: UserID, read: SequenceNumber, left: UnreadCounts, state: ThreadState) {
            self.user = user
            self.read = read
            self.left = left
            self.state = state
        }

        public init(from reader: inout ByteReader) throws(DecodeFailure) {
            (user, read, left, state) = try reader.readFields()
        }

        public func encode(into writer: inout ByteWriter) { writer.write(user, read, left, state) }
    }

    public var chat: ChatID
    /// The thread's first message; nil if all threads were marked as read.
    public var thread: SequenceNumber?
    /// True if the members have read something, and false if the thread itself has changed.
    public var isAfterReading: Bool
    /// Ascending by user.
    public var members: [Member]

    public init(chat: ChatID, thread: SequenceNumber?, isAfterReading: Bool, members: [Member]) {
        self.chat = chat
        self.thread = thread
        self.isAfterReading = isAfterReading
        self.members = members
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, thread, isAfterReading, members) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, thread, isAfterReading, members)
    }
}
