public import Base
public import ChatTypes

/// The chats of a user as the chat list and the unread totals show them.
public struct ShownChats: Hashable, Sendable, ByteCodable {
    public var counted: CountedChats
    /// Ascending.
    public var cleared: [ClearedChat]

    public init(_ counted: CountedChats, cleared: [ClearedChat] = []) {
        self.counted = counted
        self.cleared = cleared
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (counted, cleared) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(counted, cleared) }
}
