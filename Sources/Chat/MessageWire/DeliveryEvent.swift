public import Base

/// Something that has happened in a chat, with everything that the members' devices are told of it.
/// The message group's leader makes it from an `AppliedChange`, and streams it to the nodes on
/// which these members are connected.
public enum DeliveryEvent: Hashable, Sendable {
    /// `entry` was added to a chat. `readers` are the members as of that entry, in order. `removed`
    /// can read nothing from this entry on.
    case appended(chat: ChatID, entry: ChatEntry, readers: [UserID], removed: UserID?)
    /// A user's positions moved forward to these values, and `left` is what remains unread.
    /// `others` are the other members who get a receipt. `membersCount` is the size of the chat, or
    /// 0 if `others` is empty.
    case marked(
        Mark, left: UnreadCounts = UnreadCounts(), others: [UserID] = [], membersCount: UInt16 = 0)
    case threadChanged(ThreadUpdate)
    /// The chat has changed again since, so the members' `left` is unknown and empty. Their devices
    /// fetch the chat's row. Needs `Feature.lateReplies`.
    case threadChangedEarlier(ThreadUpdate)
    /// Positions in one large chat moved forward. `readers` are the members who get receipts, and
    /// `membersCount` is the size of the chat. Only `writers` get summaries, or all readers if it
    /// is nil.
    case receipts([Mark], readers: [UserID], writers: [UserID]? = nil, membersCount: UInt16)
    /// The chat was deleted, and these users were its members.
    case deleted(chat: ChatID, members: [UserID])
}

extension [DeliveryEvent] {
    /// The readers of the last event if that is `appended`; otherwise empty.
    public var lastReaders: [UserID] {
        isEmpty ? [] : read(at: count - 1) { $0.entryReaders }
    }
}

extension DeliveryEvent {
    // Not inlined, because pattern matching on an array's element would copy the whole entry.
    @inline(never) var entryReaders: [UserID] {
        if case .appended(_, _, let readers, _) = self { readers } else { [] }
    }
}

extension ByteReader {
    /// Reads a list of users. If the list equals `known`, that array is returned, which saves an
    /// allocation.
    fileprivate mutating func readUsers(probably known: [UserID]) throws(DecodeFailure) -> [UserID]
    {
        var ahead = self
        guard try ahead.read(UInt32.self) == known.count else { return try readList() }
        for user in known {
            guard try ahead.read(UserID.self) == user else { return try readList() }
        }
        self = ahead
        return known
    }
}

extension DeliveryEvent: ByteCodable {
    public enum Tag {
        public static let appended: UInt8 = 0
        static let marked: UInt8 = 1
        static let threadChanged: UInt8 = 2
        static let receipts: UInt8 = 3
        static let deleted: UInt8 = 180
        static let threadChangedEarlier: UInt8 = 234
    }

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .appended(let chat, let entry, let readers, let removed):
            writer.write(tag: Tag.appended, chat, entry, readers, removed)
        case .marked(let mark, let left, let others, let membersCount):
            writer.write(tag: Tag.marked, mark, left, others, membersCount)
        case .threadChanged(let update): writer.write(tag: Tag.threadChanged, update)
        case .threadChangedEarlier(let update): writer.write(tag: Tag.threadChangedEarlier, update)
        case .receipts(let marks, let readers, let writers, let membersCount):
            writer.write(tag: Tag.receipts, marks)
            writer.write(added: .receiptWriters, writers, before: readers)
            writer.write(membersCount)
        case .deleted(let chat, let members): writer.write(tag: Tag.deleted, chat, members)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        try self.init(from: &reader, after: [])
    }

    /// Decodes an event. To save an allocation, it shares the array of readers with the last of
    /// `events` if both have the same readers.
    public init(from reader: inout ByteReader, after events: [DeliveryEvent]) throws(DecodeFailure)
    {
        switch try reader.read(UInt8.self) {
        case Tag.appended:
            self = .appended(
                chat: try reader.read(), entry: try reader.read(),
                readers: try reader.readUsers(probably: events.lastReaders),
                removed: try reader.readOptional())
        case Tag.marked: self = try reader.readCase(Self.marked)
        case Tag.threadChanged: self = .threadChanged(try reader.read())
        case Tag.threadChangedEarlier: self = .threadChangedEarlier(try reader.read())
        case Tag.receipts:
            let marks: [Mark] = try reader.readList()
            let (writers, readers): ([UserID]?, [UserID]) = try reader.read(added: .receiptWriters)
            self = .receipts(
                marks, readers: readers, writers: writers, membersCount: try reader.read())
        case Tag.deleted: self = try reader.readCase(Self.deleted)
        case let tag: throw reader.unknown("message effect", tag: tag)
        }
    }

    /// Roughly the number of bytes that `encode(into:)` writes.
    public var encodedBytesEstimate: Int {
        switch self {
        case .appended(_, let entry, let readers, _):
            entry.encodedBytesEstimate + readers.count * 8 + 32
        case .marked(_, _, let others, _): 64 + others.count * 8
        case .threadChanged(let update), .threadChangedEarlier(let update):
            32 + update.members.count * 56
        case .receipts(let marks, let readers, let writers, _):
            24 + marks.count * 48 + (readers.count + (writers?.count ?? 0)) * 8
        case .deleted(_, let members): 16 + members.count * 8
        }
    }
}
