public import Base

/// Asks a message group for a page of the entries that a user has added, for an export. The user
/// need not be a member of their chats any more, so only operators may get the answer.
public struct AuthoredEntries: Hashable, Sendable, ByteCodable {
    public var user: UserID
    /// Nil for the first page, then the `next` of the page before.
    public var after: AuthoredPlace?

    public init(of user: UserID, after: AuthoredPlace?) { (self.user, self.after) = (user, after) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, after) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(user, after) }
}

/// The last entry that a page has looked at. Pages go through a group by partition, chat and `seq`.
public struct AuthoredPlace: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var seq: SequenceNumber

    public init(chat: ChatID, seq: SequenceNumber) { (self.chat, self.seq) = (chat, seq) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, seq) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, seq) }
}

/// The answer to `AuthoredEntries`.
public struct AuthoredPage: Hashable, Sendable, ByteCodable {
    /// The entries with all later edits and deletions applied. Entries that the user can no longer
    /// read come without reactions.
    public var entries: [FoundEntry]
    /// Nil on the group's last page. Other pages may be empty.
    public var next: AuthoredPlace?

    public init(entries: [FoundEntry], next: AuthoredPlace?) {
        (self.entries, self.next) = (entries, next)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (entries, next) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(entries, next) }
}
