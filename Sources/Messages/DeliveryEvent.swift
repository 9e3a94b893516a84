public import Base

/// An `AppliedChange` with everything that its readers see. The group's leader streams it to the
/// subscribers.
public enum DeliveryEvent: Hashable, Sendable {
    /// `entry` was added to a chat. `readers` are the members as of that entry, in order. `removed`
    /// can read nothing from this entry on.
    case appended(chat: ChatID, entry: ChatEntry, readers: [UserID], removed: UserID?)
    /// A user's positions moved forward to these values. `others` are the other members who get a
    /// receipt, of `membersCount` in all.
    case marked(
        Mark, left: UnreadCounts = UnreadCounts(), others: [UserID] = [], membersCount: UInt16 = 0)
}

extension DeliveryEvent: ByteCodable {
    enum Tag {
        static let appended: UInt8 = 0
        static let marked: UInt8 = 1
    }

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .appended(let chat, let entry, let readers, let removed):
            writer.write(tag: Tag.appended, chat, entry, readers, removed)
        case .marked(let mark, let left, let others, let membersCount):
            writer.write(tag: Tag.marked, mark, left, others, membersCount)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case Tag.appended: self = try reader.readCase(Self.appended)
        case Tag.marked: self = try reader.readCase(Self.marked)
        case let tag: throw reader.unknown("message effect", tag: tag)
        }
    }

    /// Roughly the number of bytes that `encode(into:)` writes.
    public var encodedBytesEstimate: Int {
        switch self {
        case .appended(_, let entry, let readers, _):
            entry.encodedBytesEstimate + readers.count * 8 + 32
        case .marked(_, _, let others, _): 64 + others.count * 8
        }
    }
}
