public import Base

/// Records that the sender of notifications (a hook's reader) is done with a chat up to `through`,
/// except for some members. Their notification is postponed, because they seem to be using the app.
/// The other members stay dealt with up to `through`, so it does no harm if the record arrives late
/// or twice.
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
