public import Base
public import ChatTypes

/// A user's chat list has a row for each chat. These are the row's fields besides those of
/// `ChatHead`.
public struct RowDetails: Hashable, Sendable, ByteCodable {
    /// The number of unread messages that mention the user; 64 means 64 or more.
    public var mentions: UInt8
    public var role: ChatRole
    public var membersCount: UInt32
    /// Up to four other members, if the chat has no title.
    public var others: [UserID]
    /// The pinned messages. Only the answer about one chat has them.
    public var pins: [SequenceNumber] = []
    /// In a list of chats, the settings have only the avatar, the expiry, `data`, and whether the
    /// chat is end-to-end encrypted.
    @OnHeap public var settings: GroupSettings?
    /// The row's place in the list, its preview, and further unread counts.
    public var news: RowNews?

    // The answer `list` lacks the following fields, since nodes of format 2 cannot read them.

    /// The newest message, if it is not the last entry and the user may read it. It has no
    /// reactions.
    @OnHeap public var lastMessage: ChatEntry?
    /// Whether the user has written in the chat or, in a group chat, has read something. If the
    /// chat was a chat request to the user, either accepts it.
    public var hasAnswered = false

    public init(mentions: UInt8, role: ChatRole, membersCount: UInt32, others: [UserID]) {
        self.mentions = mentions
        self.role = role
        self.membersCount = membersCount
        self.others = others
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (mentions, role, membersCount, others, pins) = try reader.readFields()
        news = try reader.readAddition()
        _settings = try OnHeap<GroupSettings>(from: &reader)
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(mentions, role, membersCount, others, pins)
        writer.write(addition: news)
        _settings.encode(into: &writer)
    }

    /// Reads the fields that the answer `list` lacks.
    mutating func readRest(from reader: inout ByteReader) throws(DecodeFailure) {
        _lastMessage = try OnHeap<ChatEntry>(from: &reader)
        hasAnswered = try reader.readBool()
    }

    func encodeRest(into writer: inout ByteWriter) {
        _lastMessage.encode(into: &writer)
        writer.write(hasAnswered)
    }
}

/// What a row of a chat list says about the messages that are relevant to its user, besides
/// `ChatHead.unread` and `RowDetails.mentions`.
public struct RowNews: Hashable, Sendable, ByteCodable {
    /// The time by which the list is ordered.
    public var active: WallTime
    /// When the first of the unread messages expires, so that the client should fetch the counts
    /// again.
    public var recount: WallTime?
    /// The unread replies in threads that lie at or before the user's read position in the main
    /// conversation. `ChatHead.unread` counts only later ones.
    public var replies: UInt32 = 0
    /// How many of `replies` mention the user.
    public var repliesMentions: UInt8 = 0
    /// Whether more may be unread than the counts say.
    public var hasMore = false
    /// Whether the row's newest message serves as its preview. Otherwise `preview` does, and nil
    /// means that the row has none.
    public var showsNewest = true
    @OnHeap public var preview: ChatEntry?

    public init(active: WallTime) { self.active = active }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (active, recount, replies, repliesMentions, hasMore) = try reader.readFields()
        showsNewest = try reader.readBool()
        _preview = try OnHeap<ChatEntry>(from: &reader)
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(active, recount, replies, repliesMentions, hasMore)
        writer.write(showsNewest)
        _preview.encode(into: &writer)
    }
}
