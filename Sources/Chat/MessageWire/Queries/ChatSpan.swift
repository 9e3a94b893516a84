public import Base

/// Consecutive entries of one chat.
public struct ChatSpan: Hashable, Sendable, ByteCodable {
    /// The most spans in one answer to `MessageQuery.backlog`, and in one
    /// `MessageCommand.moveHook`. For each hook, the leader finds new entries with that query, and
    /// records them as processed with that command.
    public static let countMaximum = 2_048

    public var chat: ChatID
    /// Exclusive.
    public var after: SequenceNumber
    /// Inclusive.
    public var through: SequenceNumber

    public init(chat: ChatID, after: SequenceNumber, through: SequenceNumber) {
        self.chat = chat
        self.after = after
        self.through = through
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, after, through) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, after, through) }
}

/// A member who has not read a `ChatSpan`, and so may need a notification. `seq` is the newest
/// message from another user, which may lie after the span.
public struct UnreadMessage: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var user: UserID
    public var seq: SequenceNumber
    /// The newest unread message that mentions the member; nil unless a message in the span
    /// mentions the member.
    public var mention: SequenceNumber?
    /// True if the span has no unread message, but has the member's join of a group chat. `seq`
    /// then names that join.
    public var isOnlyJoin = false

    public init(chat: ChatID, user: UserID, seq: SequenceNumber, mention: SequenceNumber?) {
        self.chat = chat
        self.user = user
        self.seq = seq
        self.mention = mention
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, user, seq) = try reader.readFields()
        isOnlyJoin = try reader.skipAdditionTag()
        mention = try reader.readOptional()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, user, seq)
        // `isOnlyJoin` takes no byte when it is false, as in the formats that lacked it.
        if isOnlyJoin { writer.write(ByteWriter.additionTag) }
        writer.write(optional: mention)
    }
}
