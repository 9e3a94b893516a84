public import Base

/// Records that a chat's entries up to `through` need no more notifications, except to `users`.
/// Their notification is postponed, because they seem to be using the app. The record never makes a
/// notification due again for the other members, so it does no harm if it arrives late or twice.
public struct Postponement: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var through: SequenceNumber
    /// The members who may still need a notification of these entries. Ascending.
    public var users: [UserID]

    public init(chat: ChatID, through: SequenceNumber, users: [UserID]) {
        self.chat = chat
        self.through = through
        self.users = users
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, through, users) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, through, users) }
}
