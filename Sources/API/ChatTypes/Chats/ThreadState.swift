public import Base

/// How far one member has read a thread, and how much of it is unread.
public struct ThreadState: Hashable, Sendable, ByteCodable {
    /// The `seq` up to which the member has read the thread.
    public var read: SequenceNumber
    public var unread: UInt64
    /// Unread replies that mention the member; 64 means 64 or more.
    public var mentions: UInt64
    /// Whether the member follows the thread, so that its replies count as unread.
    public var isFollowing: Bool

    public init(read: SequenceNumber, unread: UInt64 = 0, mentions: UInt64 = 0, isFollowing: Bool) {
        self.read = read
        self.unread = unread
        self.mentions = mentions
        self.isFollowing = isFollowing
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (read, unread, mentions, isFollowing) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(read, unread, mentions, isFollowing)
    }
}
