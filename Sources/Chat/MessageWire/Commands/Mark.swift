public import Base
public import ChatTypes

/// How far a user has received and read a chat. A position beyond the chat's newest entry counts as
/// that entry.
public struct Mark: Hashable, Sendable {
    /// How far the user has read in threads. Before format 4 it is always `likeRead`.
    public enum Threads: Hashable, Sendable {
        /// All threads are read as far as `read`.
        case likeRead
        /// The mark moves no position in a thread.
        case unchanged
        /// All threads are read up to this entry.
        case all(through: SequenceNumber)
        /// Only the thread with this first message is read.
        case one(SequenceNumber, through: SequenceNumber)
    }

    public var chat: ChatID
    public var user: UserID
    public var delivered: SequenceNumber?
    /// The read position in the main conversation.
    public var read: SequenceNumber?
    public var threads = Threads.likeRead

    /// - Parameter readScopes: what the user has read up to `read`: the main conversation, one
    ///   thread, or everything.
    public init(
        chat: ChatID, user: UserID, delivered: SequenceNumber? = nil, read: SequenceNumber? = nil,
        in readScopes: ThreadFilter = .everything
    ) {
        self.chat = chat
        self.user = user
        self.delivered = delivered
        self.read = read
        guard let read else { return }
        switch readScopes {
        case .everything: break
        case .withoutReplies: threads = .unchanged
        case .replies(let first): (self.read, threads) = (nil, .one(first, through: read))
        }
    }

    /// The first message of the thread that `threadRead` is about; nil for all threads.
    public var thread: SequenceNumber? {
        if case .one(let first, _) = threads { first } else { nil }
    }

    /// The read position that the mark sets in `thread`, or in all threads; nil if it sets none.
    public var threadRead: SequenceNumber? {
        switch threads {
        case .likeRead: read
        case .unchanged: nil
        case .all(let seq), .one(_, let seq): seq
        }
    }

    /// Combines this mark with an earlier mark of the same member and `thread`.
    public func merged(with earlier: Mark) -> Mark {
        func later(_ one: SequenceNumber?, _ other: SequenceNumber?) -> SequenceNumber? {
            one.map { max($0, other ?? $0) } ?? other
        }
        var merged = Mark(
            chat: chat, user: user, delivered: later(delivered, earlier.delivered),
            read: later(read, earlier.read))
        let through = later(threadRead, earlier.threadRead)
        if let thread, let through {
            merged.threads = .one(thread, through: through)
        } else if through != merged.read {
            merged.threads = through.map(Threads.all) ?? .unchanged
        }
        return merged
    }
}

/// A member follows or unfollows a thread. All new replies in a followed thread count as unread for
/// the member.
public struct Following: Hashable, Sendable, ByteCodable {
    public var chat: ChatID
    public var user: UserID
    /// The thread's first message.
    public var thread: SequenceNumber
    /// True to follow, false to unfollow.
    public var isOn: Bool

    public init(chat: ChatID, user: UserID, thread: SequenceNumber, isOn: Bool) {
        self.chat = chat
        self.user = user
        self.thread = thread
        self.isOn = isOn
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, user, thread, isOn) = try reader.readFields()
    }

    public func encode(into writer: inout ByteWriter) { writer.write(chat, user, thread, isOn) }
}

extension Mark: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat, user)
        writer.write(addition: threads == .likeRead ? nil : threads)
        writer.write(delivered, read)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (chat, user) = try reader.readFields()
        threads = try reader.readAddition() ?? .likeRead
        (delivered, read) = try reader.readFields()
    }
}

extension Mark.Threads: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .likeRead: writer.write(tag: 0)
        case .unchanged: writer.write(tag: 1)
        case .all(let seq): writer.write(tag: 2, seq)
        case .one(let first, let seq): writer.write(tag: 3, first, seq)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .likeRead
        case 1: self = .unchanged
        case 2: self = .all(through: try reader.read())
        case 3: self = try reader.readCase(Self.one)
        case let tag: throw reader.unknown("mark of threads", tag: tag)
        }
    }
}
