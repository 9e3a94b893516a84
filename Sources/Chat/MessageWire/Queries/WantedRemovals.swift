public import Base
public import ChatTypes

/// Asks what a moderator must do to remove one user's messages and reactions from a chat.
public struct WantedRemovals: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var moderator: UserID
    /// The user whose messages and reactions are to be removed.
    public var author: UserID
    /// Only entries before this one are read. Nil begins with the newest entry. To continue, pass
    /// the previous answer's `reached`.
    public var before: SequenceNumber?

    public init(chat: ChatID, moderator: UserID, author: UserID, before: SequenceNumber?) {
        self.chat = chat
        self.moderator = moderator
        self.author = author
        self.before = before
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, moderator, author, before) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, moderator, author, before)
    }
}

/// The answer to `WantedRemovals`.
public struct FoundRemovals: Hashable, Sendable, ByteCodable {
    public static let amendmentsMaximum = 100

    /// Deletions of messages and removals of reactions, the newest first.
    public var amendments: [Amendment]
    /// The oldest entry that was read; nil if the moderator can read none before it.
    public var reached: SequenceNumber?

    public init(_ amendments: [Amendment], reached: SequenceNumber?) {
        self.amendments = amendments
        self.reached = reached
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (amendments, reached) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(amendments, reached) }
}
