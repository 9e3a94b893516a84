public import Base

/// Asks for the message that a member's devices should show: her newest unread one after `after`.
public struct WantedNotice: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var user: UserID
    public var after: SequenceNumber
    public var isMentionsOnly: Bool
    /// Ascending.
    public var blocked: [UserID]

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
        (chat, user, after, isMentionsOnly, blocked) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, user, after, isMentionsOnly, blocked)
    }
}

/// The answer to a `WantedNotice`.
public struct NoticeMessage: Hashable, Sendable, ByteCodable {
    public var entry: ChatEntry
    /// Empty for a direct chat.
    public var chatTitle: String

    public init(_ entry: ChatEntry, chatTitle: String) {
        self.entry = entry
        self.chatTitle = chatTitle
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (entry, chatTitle) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(entry, chatTitle) }
}
