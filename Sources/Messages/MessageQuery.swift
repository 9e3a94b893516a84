public import Base

/// A question to a message group. Queries with a `user` return only what this user may read.
public enum MessageQuery: Hashable, Sendable {
    case page(chat: ChatID, user: UserID, anchor: PageAnchor, limit: UInt16)
    /// The newest entry of each listed chat of the user that changed after log index `since`.
    case heads(user: UserID, chats: [ChatID], since: LogIndex)
    case members(chat: ChatID, user: UserID)
    /// How far the other members have received and read the chat.
    case positions(chat: ChatID, user: UserID)
    /// All about a chat, for operators.
    case describe(chat: ChatID)
    /// Totals, for operators.
    case counts
    /// The newest chats of `user` in this group that changed after log index `since`, from `before`
    /// down.
    case list(user: UserID, since: LogIndex, before: ListPlace?, limit: UInt16)
    /// What a device of `user` has missed in this group after log index `since`: the chats above
    /// `after` that have changed.
    case updates(user: UserID, since: LogIndex, after: ChatID)
    /// The members who get a signal of `user`: those among these users, or all.
    case recipients(chat: ChatID, user: UserID, among: [UserID]?)
}

extension MessageQuery {
    /// The chat that the query is about; nil if it is about several or none.
    public var chat: ChatID? {
        switch self {
        case .page(let chat, _, _, _), .members(let chat, _), .positions(let chat, _),
            .describe(let chat), .recipients(let chat, _, _):
            chat
        case .heads, .counts, .list, .updates: nil
        }
    }
}

public enum PageAnchor: Hashable, Sendable {
    case newest
    /// Both exclusive.
    case after(SequenceNumber)
    case before(SequenceNumber)
    /// A page around and including it.
    case at(SequenceNumber)
}

extension MessageQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .page(let chat, let user, let anchor, let limit):
            writer.write(UInt8(0))
            writer.write(chat)
            writer.write(user)
            writer.write(anchor)
            writer.write(limit)
        case .heads(let user, let chats, let since):
            writer.write(UInt8(1))
            writer.write(user)
            writer.write(list: chats)
            writer.write(since)
        case .members(let chat, let user):
            writer.write(UInt8(2))
            writer.write(chat)
            writer.write(user)
        case .describe(let chat):
            writer.write(UInt8(3))
            writer.write(chat)
        case .counts: writer.write(UInt8(4))
        case .positions(let chat, let user):
            writer.write(UInt8(5))
            writer.write(chat)
            writer.write(user)
        case .list(let user, let since, let before, let limit):
            writer.write(UInt8(6))
            writer.write(user)
            writer.write(since)
            writer.write(optional: before)
            writer.write(limit)
        case .updates(let user, let since, let after):
            writer.write(UInt8(7))
            writer.write(user)
            writer.write(since)
            writer.write(after)
        case .recipients(let chat, let user, let users):
            writer.write(UInt8(8))
            writer.write(chat)
            writer.write(user)
            writer.writeOptional(users) { $0.write(list: $1) }
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0:
            self = .page(
                chat: try reader.read(), user: try reader.read(), anchor: try reader.read(),
                limit: try reader.read())
        case 1:
            self = .heads(
                user: try reader.read(), chats: try reader.readList(), since: try reader.read())
        case 2: self = .members(chat: try reader.read(), user: try reader.read())
        case 3: self = .describe(chat: try reader.read())
        case 4: self = .counts
        case 5: self = .positions(chat: try reader.read(), user: try reader.read())
        case 6:
            self = .list(
                user: try reader.read(), since: try reader.read(),
                before: try reader.readOptional(),
                limit: try reader.read())
        case 7:
            self = .updates(
                user: try reader.read(), since: try reader.read(), after: try reader.read())
        case 8:
            self = .recipients(
                chat: try reader.read(), user: try reader.read(),
                among: try reader.readOptional { (reader) throws(DecodeFailure) in
                    try reader.readList()
                })
        case let tag: throw reader.unknown("message query", tag: tag)
        }
    }
}

extension PageAnchor: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .newest: writer.write(UInt8(0))
        case .after(let seq):
            writer.write(UInt8(1))
            writer.write(seq)
        case .before(let seq):
            writer.write(UInt8(2))
            writer.write(seq)
        case .at(let seq):
            writer.write(UInt8(3))
            writer.write(seq)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .newest
        case 1: self = .after(try reader.read())
        case 2: self = .before(try reader.read())
        case 3: self = .at(try reader.read())
        case let tag: throw reader.unknown("page anchor", tag: tag)
        }
    }
}
