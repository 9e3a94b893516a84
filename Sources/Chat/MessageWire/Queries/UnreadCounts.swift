public import Base
public import ChatTypes

/// What a member has not read of one chat.
public struct UnreadCounts: Hashable, Sendable, ByteCodable {
    /// In the encoding, this bit is set in `mentions` if `replies`, `repliesMentions` and `hasMore`
    /// follow. Counts without them keep the bytes of format 2.
    private static let repliesBit: UInt8 = 0x80

    /// The unread messages after the member's read position in the main conversation, including
    /// replies in threads.
    public var messages: UInt32
    /// How many of `messages` mention the member; 64 means 64 or more.
    public var mentions: UInt8
    /// The unread replies in threads at or before that position. Threads have their own read
    /// positions, so a reply stays unread when the member reads past it in the main conversation.
    /// `repliesMentions` counts those that mention the member.
    public var replies: UInt32 = 0
    public var repliesMentions: UInt8 = 0
    /// Whether more may be unread than these counts say, for example because the chat has stopped
    /// tracking one of the member's unread threads to make room for another.
    public var hasMore = false

    public var total: UInt32 { UInt32(clamping: UInt64(messages) + UInt64(replies)) }

    public init(messages: UInt32 = 0, mentions: UInt8 = 0) {
        self.messages = messages
        self.mentions = mentions
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (messages, mentions) = try reader.readFields()
        guard mentions & Self.repliesBit != 0 else { return }
        mentions &= ~Self.repliesBit
        (replies, repliesMentions, hasMore) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        guard replies > 0 || repliesMentions > 0 || hasMore else {
            return writer.write(messages, mentions)
        }
        writer.write(messages, mentions | Self.repliesBit, replies, repliesMentions, hasMore)
    }
}

/// What a user has not read of several chats.
public struct UnreadTotals: Hashable, Sendable, ByteCodable {
    public var messages: UInt64
    /// Chats with unread messages.
    public var chats: UInt64

    public init(messages: UInt64 = 0, chats: UInt64 = 0) {
        self.messages = messages
        self.chats = chats
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (messages, chats) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(messages, chats) }

    public static func + (left: Self, right: Self) -> Self {
        UnreadTotals(messages: left.messages &+ right.messages, chats: left.chats &+ right.chats)
    }
}

/// The chats that count towards the `UnreadTotals` of a user.
public struct CountedChats: Hashable, Sendable, ByteCodable {
    public var user: UserID
    /// The chats that are left out, ascending.
    public var except: [ChatID]
    /// Archived chats, which are left out unless they have had a new message since. Ascending.
    public var archived: [ArchivedChat]

    public init(user: UserID, except: [ChatID], archived: [ArchivedChat] = []) {
        self.user = user
        self.except = except
        self.archived = archived
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        user = try reader.read()
        (except, archived) = try reader.readUncounted()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(user)
        writer.write(uncounted: except, archived: archived)
    }
}
