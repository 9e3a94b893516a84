public import Base

/// A chat that a user has cleared: its entries up to `through` are hidden from that user.
public struct ClearedChat: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var through: SequenceNumber

    public init(chat: ChatID, through: SequenceNumber) {
        self.chat = chat
        self.through = through
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, through) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, through) }
}

extension [ClearedChat] {
    /// How far the chat is cleared; 0 if it is not. The list must be sorted by chat.
    public func through(in chat: ChatID) -> SequenceNumber {
        let index = indices.lowerBound { self[$0].chat < chat }
        return index < count && self[index].chat == chat ? self[index].through : .zero
    }
}
