public import Base

/// A chat that a user has archived until its next message.
public struct ArchivedChat: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    /// The place in the chat's history at which the user archived it. A message after that place
    /// brings the chat back from the archive.
    public var point: ActivityPoint

    public init(chat: ChatID, point: ActivityPoint) {
        self.chat = chat
        self.point = point
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, point) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, point) }

    /// `write(uncounted:archived:)` sets this bit in the length of the list `uncounted` if a list
    /// of archived chats follows. So a value without archived chats has the same bytes as in
    /// cluster format 4, which has no such list.
    fileprivate static let listBit: UInt32 = 1 << 31
}

extension [ArchivedChat] {
    /// Nil if the chat is not in the list, which must ascend.
    public func point(of chat: ChatID) -> ActivityPoint? {
        let index = indices.lowerBound { self[$0].chat < chat }
        return index < count && self[index].chat == chat ? self[index].point : nil
    }
}

extension ByteWriter {
    /// Writes the chats that a user's unread total leaves out: always (`uncounted`), or until their
    /// next message (`archived`).
    public mutating func write(uncounted: [ChatID], archived: [ArchivedChat]) {
        write(UInt32(uncounted.count) | (archived.isEmpty ? 0 : ArchivedChat.listBit))
        for chat in uncounted { write(chat) }
        if !archived.isEmpty { write(list: archived) }
    }
}

extension ByteReader {
    /// Reads the two lists that `write(uncounted:archived:)` has written.
    public mutating func readUncounted() throws(DecodeFailure) -> ([ChatID], [ArchivedChat]) {
        let count = try read(UInt32.self)
        var uncounted: [ChatID] = []
        for _ in 0..<count & ~ArchivedChat.listBit { uncounted.append(try read()) }
        return (uncounted, count & ArchivedChat.listBit == 0 ? [] : try readList())
    }
}
