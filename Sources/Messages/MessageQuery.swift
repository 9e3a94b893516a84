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
    /// down. The totals leave out `uncounted`, which ascend.
    case list(
        user: UserID, since: LogIndex, before: ListPlace?, limit: UInt16, uncounted: [ChatID] = [])
    /// What a device of `user` has missed in this group after log index `since`: the chats above
    /// `after` that have changed.
    case updates(user: UserID, since: LogIndex, after: ChatID)
    /// The members who get a signal of `user`: those among these users, or all. The caller's time
    /// can end a silence, because log time stands still while no command arrives.
    case recipients(
        chat: ChatID, user: UserID, among: [UserID]?, at: WallTime = WallTime(milliseconds: 0))
    /// One chat, answered like `list`.
    case row(chat: ChatID, user: UserID)
    /// Where the part of the chat begins that `user` may read.
    case start(chat: ChatID, user: UserID)
    case search(Search)
    case totals([CountedChats])
    /// What a reader of a hook has not done yet, beginning with the chats after this one.
    case backlog(reader: Bytes, after: ChatID, except: [ChatID])
    case entries([ChatSpan])
    case unread([ChatSpan])
    case attachment(AttachmentQuery)
}

extension MessageQuery {
    /// The chat that the query is about; nil if it is about several or none.
    public var chat: ChatID? {
        switch self {
        case .page(let chat, _, _, _), .members(let chat, _), .positions(let chat, _),
            .describe(let chat), .recipients(let chat, _, _, _), .row(let chat, _),
            .start(let chat, _):
            chat
        case .search(let search): search.chat
        case .attachment(let query): query.chat
        case .heads, .counts, .list, .updates, .totals, .backlog, .entries, .unread: nil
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
        case .describe(let chat): writer.write(tag: 3, then: chat)
        case .counts: writer.write(UInt8(4))
        case .positions(let chat, let user):
            writer.write(UInt8(5))
            writer.write(chat)
            writer.write(user)
        case .list(let user, let since, let before, let limit, let uncounted):
            writer.write(UInt8(6))
            writer.write(user)
            writer.write(since)
            writer.write(optional: before)
            writer.write(limit)
            writer.write(list: uncounted)
        case .updates(let user, let since, let after):
            writer.write(UInt8(7))
            writer.write(user)
            writer.write(since)
            writer.write(after)
        case .recipients(let chat, let user, let users, let time):
            writer.write(tag: 8, then: chat)
            writer.write(user)
            writer.writeOptional(users) { $0.write(list: $1) }
            writer.write(time)
        case .row(let chat, let user):
            writer.write(UInt8(9))
            writer.write(chat)
            writer.write(user)
        case .start(let chat, let user):
            writer.write(UInt8(10))
            writer.write(chat)
            writer.write(user)
        case .search(let search): writer.write(tag: 11, then: search)
        case .totals(let users):
            writer.write(UInt8(12))
            writer.write(list: users)
        case .backlog(let name, let chat, let except):
            writer.write(UInt8(13))
            writer.writeCounted(name)
            writer.write(chat)
            writer.write(list: except)
        case .entries(let spans):
            writer.write(UInt8(14))
            writer.write(list: spans)
        case .unread(let spans):
            writer.write(UInt8(15))
            writer.write(list: spans)
        case .attachment(let query): writer.write(tag: 16, then: query)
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
                limit: try reader.read(), uncounted: try reader.readList())
        case 7:
            self = .updates(
                user: try reader.read(), since: try reader.read(), after: try reader.read())
        case 8:
            self = .recipients(
                chat: try reader.read(), user: try reader.read(),
                among: try reader.readOptional { (reader) throws(DecodeFailure) in
                    try reader.readList()
                }, at: try reader.read())
        case 9: self = .row(chat: try reader.read(), user: try reader.read())
        case 10: self = .start(chat: try reader.read(), user: try reader.read())
        case 11: self = .search(try reader.read())
        case 12: self = .totals(try reader.readList())
        case 13:
            self = .backlog(
                reader: try reader.readCounted(), after: try reader.read(),
                except: try reader.readList())
        case 14: self = .entries(try reader.readList())
        case 15: self = .unread(try reader.readList())
        case 16: self = .attachment(try reader.read())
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
