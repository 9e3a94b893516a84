public import Base

/// What the first message of a thread shows of its replies. Deleted and expired ones do not count.
public struct Replies: Hashable, Sendable, ByteCodable {
    /// Of one thread. Their list must fit into one command of the log.
    public static let countMaximum: Int = 50_000
    public static let usersMaximum: Int = 10

    public var count: UInt64
    /// The newest reply.
    public var last: SequenceNumber
    /// The first few authors.
    public var users: [UserID]

    public init(count: UInt64, last: SequenceNumber, users: [UserID]) {
        self.count = count
        self.last = last
        self.users = users
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (count, last, users) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(count, last, users) }
}

/// Which replies of threads a page has.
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
