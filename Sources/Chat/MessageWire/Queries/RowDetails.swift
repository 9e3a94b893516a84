public import Base
public import ChatTypes

/// What a row of a chat list has beside the fields of `ChatHead`.
public struct RowDetails: Hashable, Sendable, ByteCodable {
    /// See `UnreadCounts`.
    public var mentions: UInt8
    public var role: ChatRole
    public var membersCount: UInt32
    /// Up to four other members, if the chat has no title.
    public var others: [UserID]
    /// Only in the answer about one chat.
    public var pins: [SequenceNumber] = []
    /// A list has only the avatar, the expiry, `data`, and whether the chat is sealed.
    @OnHeap public var settings: GroupSettings?
    public var news: RowNews?

    // Only the answer `listIn` carries these, since nodes of format 2 cannot read them.

    /// The newest message, if it is not the last entry and the user may read it. It has no
    /// reactions.
    @OnHeap public var lastMessage: ChatEntry?
    /// Whether the user has done in the chat what accepts a request.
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
        settings = try reader.readOptional()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(mentions, role, membersCount, others, pins)
        writer.write(addition: news)
        writer.write(optional: settings)
    }
}

/// What a row of a chat list says of the messages that concern its user, besides two counts.
public struct RowNews: Hashable, Sendable, ByteCodable {
    /// The time by which the list is ordered.
    public var active: WallTime
    /// When the first counted message expires.
    public var recount: WallTime?
    /// `UnreadCounts` explains the next three fields.
    public var replies: UInt32 = 0
    public var repliesMentions: UInt8 = 0
    public var hasMore = false
    /// Whether the row's newest message is the one to show. Otherwise that is `preview`, or none.
    public var showsNewest = true
    @OnHeap public var preview: ChatEntry?

    public init(active: WallTime) { self.active = active }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (active, recount, replies, repliesMentions, hasMore) = try reader.readFields()
        (showsNewest, preview) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(active, recount, replies, repliesMentions, hasMore)
        writer.write(showsNewest, preview)
    }
}
