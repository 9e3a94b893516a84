public import Base

/// A question to the membership group.
public enum MembershipQuery: Hashable, Sendable {
    /// About the accounts and server keys of apps, or about moderation.
    case app(AppQuery)
    /// `name` can also be a confirmed e-mail address.
    case account(name: String)
    case user(UserID)
    /// The newest of the user's chats, as far as this membership group stores them.
    case chats(user: UserID)
    case chat(ChatID)
    /// The members and all settings of a chat.
    case image(of: ChatID)
    case invites(InviteQuery)
    /// For each chat after `after`, the oldest change that its message group has not applied, in
    /// order of chats. A new leader starts by sending these.
    case outbox(after: ChatID, limit: UInt16)
    /// Asks for the numbers of users, of chats and of changes in the outbox.
    case counts
    /// Asks in which partitions the chats of `user` are, and what has changed for the user after
    /// `since`. The group checks `seen`, a cursor's position, which needs
    /// `Feature.electionTimelines`. `known` names the settings of an earlier answer, which the
    /// caller has kept, and needs `Feature.knownSettings`.
    case chatList(
        user: UserID, since: LogIndex, seen: TimelinePosition? = nil, known: KnownSettings? = nil)
    /// The revocations of tokens that this group has committed after the log index.
    case revocations(after: LogIndex)
    /// The leader holds the answer back until all nodes know of its group's last revocation.
    case awaitRevocations(RevocationScope)
    case devices(of: UserID)
    case friends(of: UserID)
    case blocked(by: UserID)
    case profiles([UserID])
    /// Reads the values that only the user's own devices can read: all their keys, or the value of
    /// one key.
    case data(of: UserID, key: String?)
    /// What has changed for the user after `since`, such as friendships, for sessions that may have
    /// missed it.
    case updates(of: UserID, since: LogIndex)
    case settings(of: UserID, ChatID)
    /// Asks for those of the listed users whose presence the user `to` may see.
    case visible([UserID], to: UserID)
    /// Asks which of these users neither send nor get `read` receipts.
    case privateReaders(among: [UserID])
    /// Like `profiles`, but without `about` and `data`. It is for the users that a list names, such
    /// as the authors of messages.
    case people([UserID])
    /// Asks which of these blocks exist.
    case blocks(among: [UserBlock])
    /// Asks how and on which devices these users want push notifications.
    case pushRecipients(among: [UserID], at: WallTime)
    /// Like `pushRecipients`, with each user's blocks, and the chats whose old messages the user
    /// has hidden.
    case filteringRecipients(among: [UserID], at: WallTime)
    case privacy(PrivacyQuery)
    /// Needed only because a cluster can have several membership groups.
    indirect case partition(PartitionQuery)
    case logIns(of: UserID)
    /// The account and its privacy settings in one look-up.
    case ownAccount(UserID)
}

extension MembershipQuery: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .app(let query): writer.write(tag: 80, query)
        case .account(let name): writer.write(tag: 0, name)
        case .user(let user): writer.write(tag: 1, user)
        case .chats(let user): writer.write(tag: 2, user)
        case .image(let chat): writer.write(tag: 235, chat)
        case .chat(let chat): writer.write(tag: 3, chat)
        case .invites(let query): writer.write(tag: 64, query)
        case .outbox(let chat, let limit): writer.write(tag: 4, chat, limit)
        case .counts: writer.write(tag: 5)
        case .chatList(let user, let since, let seen, let known):
            if let known { return writer.write(tag: 232, user, since, seen, known) }
            guard let seen else { return writer.write(tag: 6, user, since) }
            writer.write(tag: 233, user, since, seen)
        case .revocations(let index): writer.write(tag: 7, index)
        case .awaitRevocations(let scope): writer.write(tag: 250, scope)
        case .devices(let user): writer.write(tag: 8, user)
        case .friends(let user): writer.write(tag: 9, user)
        case .blocked(let user): writer.write(tag: 10, user)
        case .profiles(let users): writer.write(tag: 11, users)
        case .data(let user, let key): writer.write(tag: 12, user, key)
        case .updates(let user, let since): writer.write(tag: 13, user, since)
        case .settings(let user, let chat): writer.write(tag: 14, user, chat)
        case .visible(let users, let watcher): writer.write(tag: 15, users, watcher)
        case .privateReaders(let users): writer.write(tag: 16, users)
        case .people(let users): writer.write(tag: 17, users)
        case .blocks(let blocks): writer.write(tag: 18, blocks)
        case .filteringRecipients(let users, let time): writer.write(tag: 120, users, time)
        case .pushRecipients(let users, let time): writer.write(tag: 19, users, time)
        case .privacy(let query): writer.write(tag: 96, query)
        case .partition(let query): writer.write(tag: 97, query)
        case .logIns(let user): writer.write(tag: 121, user)
        case .ownAccount(let user): writer.write(tag: 122, user)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 80: self = .app(try reader.read())
        case 0: self = .account(name: try reader.readCountedText())
        case 1: self = .user(try reader.read())
        case 2: self = .chats(user: try reader.read())
        case 3: self = .chat(try reader.read())
        case 235: self = .image(of: try reader.read())
        case 64: self = .invites(try reader.read())
        case 4: self = try reader.readCase(Self.outbox)
        case 5: self = .counts
        case 6: self = .chatList(user: try reader.read(), since: try reader.read())
        case 233:
            self = .chatList(
                user: try reader.read(), since: try reader.read(),
                seen: try TimelinePosition(from: &reader))
        case 232:
            self = .chatList(
                user: try reader.read(), since: try reader.read(), seen: try reader.readOptional(),
                known: try KnownSettings(from: &reader))
        case 7: self = .revocations(after: try reader.read())
        case 250: self = .awaitRevocations(try reader.read())
        case 8: self = .devices(of: try reader.read())
        case 9: self = .friends(of: try reader.read())
        case 10: self = .blocked(by: try reader.read())
        case 11: self = .profiles(try reader.readList())
        case 12: self = try reader.readCase(Self.data)
        case 13: self = try reader.readCase(Self.updates)
        case 14: self = try reader.readCase(Self.settings)
        case 15: self = try reader.readCase(Self.visible)
        case 16: self = .privateReaders(among: try reader.readList())
        case 17: self = .people(try reader.readList())
        case 18: self = .blocks(among: try reader.readList())
        case 120: self = try reader.readCase(Self.filteringRecipients)
        case 19: self = try reader.readCase(Self.pushRecipients)
        case 96: self = .privacy(try reader.read())
        case 97: self = .partition(try reader.read())
        case 121: self = .logIns(of: try reader.read())
        case 122: self = .ownAccount(try reader.read())
        case let tag: throw reader.unknown("membership query", tag: tag)
        }
    }
}
