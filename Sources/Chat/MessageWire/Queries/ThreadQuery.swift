public import Base
public import ChatTypes

/// Asks for the threads that have replies relevant to a user, the thread with the newest such reply
/// first.
public struct ThreadQuery: Hashable, Sendable, ByteCodable {
    /// The user, with the chats and messages that the user hides.
    public var shown: ShownChats
    /// Nil for all chats except those that `shown` leaves out.
    public var chat: ChatID?
    public var isUnreadOnly: Bool
    /// Nil for the first page.
    public var before: EntryPlace?
    public var limit: UInt16

    public init(
        _ shown: ShownChats, chat: ChatID? = nil, isUnreadOnly: Bool = false,
        before: EntryPlace? = nil, limit: UInt16
    ) {
        self.shown = shown
        self.chat = chat
        self.isUnreadOnly = isUnreadOnly
        self.before = before
        self.limit = limit
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (shown, chat, isUnreadOnly, before, limit) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(shown, chat, isUnreadOnly, before, limit)
    }
}

public struct FoundThread: Hashable, Sendable, ByteCodable {
    /// The time of the newest reply that is relevant to the user, and the position of the thread's
    /// first message.
    public var place: EntryPlace
    /// The first message; nil if the user may not read it or has cleared it from their own view of
    /// the chat.
    public var first: ChatEntry?
    public var replies: Replies
    /// How far the user has read the thread, and whether the user follows it.
    public var state: ThreadState

    public init(at place: EntryPlace, first: ChatEntry?, replies: Replies, state: ThreadState) {
        self.place = place
        self.first = first
        self.replies = replies
        self.state = state
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (place, first, replies, state) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(place, first, replies, state) }
}

/// The answer to a `ThreadQuery`.
public struct FoundThreads: Hashable, Sendable, ByteCodable {
    /// The newest first.
    public var threads: [FoundThread]
    /// The last thread that was looked at; nil if none is left.
    public var reached: EntryPlace?

    public init(_ threads: [FoundThread], reached: EntryPlace?) {
        self.threads = threads
        self.reached = reached
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (threads, reached) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(threads, reached) }

    /// Merges the pages of two message groups. It drops the threads that are older than either
    /// page's `reached`. The next page continues from the newer `reached`, and so misses none.
    public func merged(with other: FoundThreads) -> FoundThreads {
        let end = [reached, other.reached].compactMap(\.self).max()
        let both = (threads + other.threads).filter { $0.place >= end ?? $0.place }
        return FoundThreads(both.sorted { $1.place < $0.place }, reached: end)
    }
}
