public import Base

/// Asks for the message that a notification should show: the member's newest unread message after
/// `after`.
public struct WantedNotice: Hashable, Sendable, ByteCodable {
    /// How a chat notifies while it is a chat request to the member.
    public enum Request: UInt8, Hashable, Sendable, ByteCodable {
        /// The chat causes only one notification in all. So there is none now if an earlier
        /// message, between the member's join and `after`, may have caused it already.
        case ringsOnce = 0
        /// The chat causes no notification.
        case silent = 1
    }

    /// Members have this long to read a message before it causes a notification.
    public static let readingMilliseconds: Int64 = 2_000

    public var chat: ChatID
    public var user: UserID
    public var after: SequenceNumber
    /// Whether only messages that mention the member cause a notification.
    public var isMentionsOnly: Bool
    /// The users whom the member has blocked, ascending.
    public var blocked: [UserID]
    /// Nil unless the chat is a chat request to the member.
    public var request: Request?
    /// Whether to notify the member of having been added to a group chat. That happens if the join
    /// lies after `after`, and no unread message does. For a chat request, the join is then the
    /// only notification.
    public var wantsJoin = false

    public init(
        chat: ChatID, user: UserID, after: SequenceNumber, isMentionsOnly: Bool, blocked: [UserID]
    ) {
        self.chat = chat
        self.user = user
        self.after = after
        self.isMentionsOnly = isMentionsOnly
        self.blocked = blocked
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, user, after) = try reader.readFields()
        if try reader.skipAdditionTag() { (request, wantsJoin) = try reader.readFields() }
        (isMentionsOnly, blocked) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, user, after)
        // The tag says that these two newer fields follow. A query without them keeps the bytes of
        // earlier formats.
        if request != nil || wantsJoin {
            writer.write(tag: ByteWriter.additionTag, request, wantsJoin)
        }
        writer.write(isMentionsOnly, blocked)
    }
}

/// The answer to a `WantedNotice`.
public struct NoticeMessage: Hashable, Sendable, ByteCodable {
    /// A message, or the member's join.
    public var entry: ChatEntry
    /// Empty for a direct chat.
    public var chatTitle: String
    /// Whether the chat is a chat request that the member has not answered. This flag and the next
    /// are encoded by `MessageAnswer`, so that answers without them keep the bytes of earlier
    /// formats.
    public var isRequest = false
    /// Whether the chat is a group chat without a title, which an empty `chatTitle` cannot tell
    /// from a direct chat.
    public var isUntitledGroup: Bool = false

    public init(_ entry: ChatEntry, chatTitle: String, isRequest: Bool = false) {
        self.entry = entry
        self.chatTitle = chatTitle
        self.isRequest = isRequest
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (entry, chatTitle) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(entry, chatTitle) }

    var hasFlags: Bool { isRequest || isUntitledGroup }

    func encodeFlags(into writer: inout ByteWriter) {
        if isUntitledGroup { writer.write(ByteWriter.additionTag) }
        writer.write(isRequest)
    }

    mutating func readFlags(from reader: inout ByteReader) throws(DecodeFailure) {
        isUntitledGroup = try reader.skipAdditionTag()
        isRequest = try reader.readBool()
    }
}
