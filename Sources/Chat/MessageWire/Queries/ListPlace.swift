public import Base

/// The place of a chat in a user's chat list. The list is ordered by the time of each chat's last
/// activity that is relevant to the user (`RowNews.active`), and then by the chat's id.
public struct ListPlace: Hashable, Comparable, Sendable {
    public var time: WallTime
    public var chat: ChatID

    public init(time: WallTime, chat: ChatID) {
        self.time = time
        self.chat = chat
    }

    /// Whether `left` is further down, which means older.
    public static func < (left: Self, right: Self) -> Bool {
        (left.time, left.chat) < (right.time, right.chat)
    }
}

extension ListPlace: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(time, chat) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (time, chat) = try reader.readFields()
    }
}

extension ChatHead {
    public var place: ListPlace {
        ListPlace(
            time: details?.news?.active ?? encodedLast?.time ?? WallTime(milliseconds: 0),
            chat: chat)
    }
}
