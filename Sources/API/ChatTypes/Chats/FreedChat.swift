public import Base

/// A deleted chat that its message group has freed, as the membership groups are told of it.
public struct FreedChat: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    /// The users whose accounts may still record that they have left the chat.
    public var formerMembers: [UserID]

    public init(_ chat: ChatID, formerMembers: [UserID]) {
        self.chat = chat
        self.formerMembers = formerMembers
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, formerMembers) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, formerMembers) }
}
