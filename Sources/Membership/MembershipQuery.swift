public import Base

/// A question to the membership group.
public enum MembershipQuery: Hashable, Sendable {
    case app(AppQuery)
    case account(name: String)
    case user(UserID)
    /// The newest chats of `user`, as programs of format 1 ask for all of them.
    case chats(user: UserID)
    case chat(ChatID)
    case invites(InviteQuery)
    /// The announced change of each chat after `after`, in order of chats. A new leader starts with
    /// these.
    case outbox(after: ChatID, limit: UInt16)
    case counts
    /// Where the chats of `user` are, and what has changed for the user after `since`.
    case chatList(user: UserID, since: LogIndex)
    case revocations(after: LogIndex)
    case devices(of: UserID)
    case friends(of: UserID)
    case blocked(by: UserID)
    case profiles([UserID])
    /// All keys, or the value of one.
    case data(of: UserID, key: String?)
    case updates(of: UserID, since: LogIndex)
    case settings(of: UserID, ChatID)
    /// Those of these users whose presence another one may see.
    case visible([UserID], to: UserID)
    /// Those of these users who neither send nor get `read` receipts.
    case privateReaders(among: [UserID])
    /// The profiles of the users in a list, without `about`.
    case people([UserID])
    /// Those of these blocks that exist.
    case blocks(among: [UserBlock])
    case pushRecipients(among: [UserID], at: WallTime)
}

extension MembershipQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .app(let query): writer.write(app: query)
        case .account(let name):
            writer.write(UInt8(0))
            writer.writeCounted(name)
        case .user(let user):
            writer.write(UInt8(1))
            writer.write(user)
        case .chats(let user):
            writer.write(UInt8(2))
            writer.write(user)
        case .chat(let chat): writer.write(tag: 3, then: chat)
        case .invites(let query): writer.write(tag: 64, then: query)
        case .outbox(let chat, let limit):
            writer.write(UInt8(4))
            writer.write(chat)
            writer.write(limit)
        case .counts: writer.write(UInt8(5))
        case .chatList(let user, let since):
            writer.write(UInt8(6))
            writer.write(user)
            writer.write(since)
        case .revocations(let index):
            writer.write(UInt8(7))
            writer.write(index)
        case .devices(let user):
            writer.write(UInt8(8))
            writer.write(user)
        case .friends(let user):
            writer.write(UInt8(9))
            writer.write(user)
        case .blocked(let user):
            writer.write(UInt8(10))
            writer.write(user)
        case .profiles(let users):
            writer.write(UInt8(11))
            writer.write(list: users)
        case .data(let user, let key):
            writer.write(UInt8(12))
            writer.write(user)
            writer.writeOptional(key) { $0.writeCounted($1) }
        case .updates(let user, let since):
            writer.write(UInt8(13))
            writer.write(user)
            writer.write(since)
        case .settings(let user, let chat):
            writer.write(UInt8(14))
            writer.write(user)
            writer.write(chat)
        case .visible(let users, let watcher):
            writer.write(UInt8(15))
            writer.write(list: users)
            writer.write(watcher)
        case .privateReaders(let users):
            writer.write(UInt8(16))
            writer.write(list: users)
        case .people(let users):
            writer.write(UInt8(17))
            writer.write(list: users)
        case .blocks(let blocks):
            writer.write(UInt8(18))
            writer.write(list: blocks)
        case .pushRecipients(let users, let time):
            writer.write(UInt8(19))
            writer.write(list: users)
            writer.write(time)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 80: self = .app(try reader.read())
        case 0: self = .account(name: try reader.readCountedText())
        case 1: self = .user(try reader.read())
        case 2: self = .chats(user: try reader.read())
        case 3: self = .chat(try reader.read())
        case 64: self = .invites(try reader.read())
        case 4: self = .outbox(after: try reader.read(), limit: try reader.read())
        case 5: self = .counts
        case 6: self = .chatList(user: try reader.read(), since: try reader.read())
        case 7: self = .revocations(after: try reader.read())
        case 8: self = .devices(of: try reader.read())
        case 9: self = .friends(of: try reader.read())
        case 10: self = .blocked(by: try reader.read())
        case 11: self = .profiles(try reader.readList())
        case 12:
            self = .data(
                of: try reader.read(),
                key: try reader.readOptional { (reader) throws(DecodeFailure) in
                    try reader.readCountedText()
                })
        case 13: self = .updates(of: try reader.read(), since: try reader.read())
        case 14: self = .settings(of: try reader.read(), try reader.read())
        case 15: self = .visible(try reader.readList(), to: try reader.read())
        case 16: self = .privateReaders(among: try reader.readList())
        case 17: self = .people(try reader.readList())
        case 18: self = .blocks(among: try reader.readList())
        case 19: self = .pushRecipients(among: try reader.readList(), at: try reader.read())
        case let tag: throw reader.unknown("membership query", tag: tag)
        }
    }
}
