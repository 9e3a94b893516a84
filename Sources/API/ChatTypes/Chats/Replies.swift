public import Base

/// What the first message of a thread shows of its replies. Deleted and expired ones do not count.
public struct Replies: Hashable, Sendable, ByteCodable {
    /// The most replies in one thread. The leader may have to read the list of a thread's replies
    /// from history files and attach it to a command, so that list must fit into one log entry.
    public static let countMaximum: Int = 50_000
    public static let usersMaximum: Int = 10
    /// This bit is set in the encoded `count` if `state` follows. So a value without a state has
    /// the same bytes as in cluster format 3, which lacks that field.
    private static let stateBit: UInt64 = 1 << 63

    public var count: UInt64
    /// The `seq` of the newest reply.
    public var last: SequenceNumber
    /// The first authors of replies, up to `usersMaximum`.
    public var users: [UserID]
    /// The reader's position and counts in the thread.
    public var state: ThreadState?

    public init(count: UInt64, last: SequenceNumber, users: [UserID]) {
        self.count = count
        self.last = last
        self.users = users
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (count, last, users) = try reader.readFields()
        guard count & Self.stateBit != 0 else { return }
        count &= ~Self.stateBit
        state = try ThreadState(from: &reader)
    }

    public func encode(into writer: inout ByteWriter) {
        writer.write(count | (state == nil ? 0 : Self.stateBit), last, users)
        if let state { writer.write(state) }
    }
}

/// A part of a chat: all of it, its main conversation, or one thread. It says which entries a page
/// of history has, or where a mark moves the read position.
public enum ThreadFilter: Hashable, Sendable {
    /// The chat's log as it is.
    case everything
    case withoutReplies
    /// Only the replies in the thread of this message.
    case replies(to: SequenceNumber)
}

extension ThreadFilter: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .everything: writer.write(tag: 0)
        case .withoutReplies: writer.write(tag: 1)
        case .replies(let first): writer.write(tag: 2, first)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .everything
        case 1: self = .withoutReplies
        case 2: self = .replies(to: try reader.read())
        case let tag: throw reader.unknown("filter of threads", tag: tag)
        }
    }
}
