public import Base
internal import Settings

/// Asks for the message that a member's devices should show: the newest unread one after `after`
/// that is not deleted, and is neither the member's own nor from a user the member has blocked.
/// Commits do not count, nor replies in the threads of others unless they mention the member.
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

    public func mayRing(_ sender: UserID) -> Bool {
        let index = blocked.indices.lowerBound { blocked[$0] < sender }
        let isBlocked = index < blocked.count && blocked[index] == sender
        return sender != user && (!isBlocked || isPlanted(.blockedSenderRings))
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
