public import Base
public import ChatTypes

/// The answer to a `MembershipQuery`.
public enum MembershipAnswer: Hashable, Sendable {
    case app(AppAnswer)
    indirect case account(Account)
    /// `position` counts the changes of the user's chat list.
    case chats(position: UInt64, [ListedChat])
    /// `pending` says whether the message group still has to apply a change.
    case chat(kind: ChatKind, title: String, version: UInt64, pending: Bool, [ChatMember])
    /// The members and all settings of a chat.
    indirect case image(ChatImage)
    /// The invites that work, the oldest first.
    case invites([Invite])
    case preview(GroupPreview)
    case outbox([MembershipChange])
    case counts(users: UInt64, chats: UInt64, outbox: UInt64)
    case refused(MembershipRefusal)
    case chatList(UserChatList)
    /// `through` is the log index up to which the list is complete. If `isDone` is false, the
    /// caller asks again from there.
    case revocations(through: LogIndex, isDone: Bool, [Revocation])
    /// The last page of `revocations`, together with the token epoch. Each token's signature
    /// includes that number, so a new epoch invalidates all tokens. While the epoch is
    /// `TokenEpoch.first`, the last page is a plain `revocations`.
    case lastRevocations(through: LogIndex, TokenEpoch, [Revocation])
    case devices([DeviceDescription])
    /// The user's friends and open friend requests, the relation to each of these users, and their
    /// profiles.
    case friends([UserID], [FriendRelation], [Profile])
    case blocked([UserID])
    /// The profiles of the users who exist, in the order of the query.
    case profiles([Profile])
    /// Values that only the user's own devices can read.
    case data([OwnValue])
    case updates(UserUpdateList)
    case settings(ChatSettings)
    /// The users whose presence the asking user may see.
    case visible([LastSeen])
    /// The users who neither send nor get read receipts.
    case privateReaders([UserID])
    case blocks([UserBlock])
    case pushRecipients([PushRecipient])
    /// Like `pushRecipients`, with what must neither notify each user nor count as unread.
    case filteringRecipients([FilteringRecipient])
    /// A user's privacy settings.
    case choices(PrivacyChoices)
    /// The matches of a search for users by name. `next` is where the search goes on; nil after the
    /// last account.
    case directory([Profile], next: UInt64?)
    /// For each receipt or signal (`SignOfLife`) of the query, the users who must not get it.
    /// `privateReaders` are the users who neither send nor get read receipts.
    case withheld([[UserID]], privateReaders: [UserID])
    case users([UserID])
    case bans(UserTimes)
    /// An intermediate answer for `AccountCall`, which runs a call across membership groups. It
    /// never reaches the caller.
    indirect case partition(PartitionAnswer)
    case timeline(Timeline?)
    /// The most recently used log-in comes first.
    case logIns([ListedLogIn])
    /// Indirect, because this case would otherwise make every answer larger.
    indirect case ownAccount(Account, PrivacyChoices)
    /// Answers `awaitRevocations` with the log index of the group's last revocation, or 0.
    case revokedAt(LogIndex)
    /// Answers `PrivacyQuery.hitContext`. Both lists are ascending.
    case hitContext(senders: [Profile], cleared: [ClearedChat])
}

/// What the membership group knows of a user's chat list.
public struct UserChatList: Hashable, Sendable {
    /// How often the list has changed.
    public var position: UInt64
    public var count: UInt64
    /// The partitions with the chats, ascending. All, if there are more chats than partitions.
    public var partitions: [PartitionID]
    /// The chats for which the user has personal settings, ascending.
    public var settings: [ChatID]
    /// The settings of these chats, in the same order.
    public var values: [ChatSettings]
    /// Whether `settings` and `values` are left out, because they are as at the query's `known`.
    public var hasSameSettings: Bool = false
    public var updates: UserUpdateList
    /// The timeline to which the log indexes in this answer belong. A client's cursor includes it.
    public var timeline = TimelineID.unnamed
    /// The log index at which the membership group learned of the last recovery of a message group.
    /// A client with an older cursor may have seen entries that are now lost.
    public var lastRecovery = LogIndex.zero
    /// A count for each of the user's devices that has stored key packages.
    public var keyPackages: [KeyPackageCount] = []
    /// Rises with each event that matters for the account's security (`AccessStatus.version`).
    public var accountVersion: UInt64 = 0
    /// The users whom this user has blocked, ascending.
    public var blocked: [UserID] = []

    public init(
        position: UInt64, count: UInt64, partitions: [PartitionID], settings: [ChatID] = [],
        values: [ChatSettings] = [], updates: UserUpdateList
    ) {
        self.position = position
        self.count = count
        self.partitions = partitions
        self.settings = settings
        self.values = values
        self.updates = updates
    }
}

/// What has changed for a user since some log index, such as friends and the settings of chats.
public struct UserUpdateList: Hashable, Sendable {
    /// The log index at which the list was read.
    public var through: LogIndex
    public var updates: [UserUpdate]
    /// False if the group no longer has all updates since the requested index.
    public var isComplete: Bool

    public init(through: LogIndex, _ updates: [UserUpdate] = [], isComplete: Bool = true) {
        self.through = through
        self.updates = updates
        self.isComplete = isComplete
    }
}

public struct DeviceDescription: Hashable, Sendable {
    public var device: DeviceID
    public var client: ClientDescription?
    /// Accurate to a day; nil if it is not known.
    public var lastSeen: WallTime?
    public var hasPush: Bool

    public init(device: DeviceID, client: ClientDescription?, lastSeen: WallTime?, hasPush: Bool) {
        self.device = device
        self.client = client
        self.lastSeen = lastSeen
        self.hasPush = hasPush
    }
}

/// A value that only one user's devices can read.
public struct OwnValue: Hashable, Sendable {
    public var key: String
    public var version: UInt64
    /// A JSON value; nil if the query has asked for the list of all keys.
    public var value: Bytes?

    public init(key: String, version: UInt64, value: Bytes?) {
        self.key = key
        self.version = version
        self.value = value
    }
}

/// A chat in a user's chat list.
public struct ListedChat: Hashable, Sendable {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String
    /// The other member of a direct chat.
    public var peer: UserID?

    public init(chat: ChatID, kind: ChatKind, title: String, peer: UserID?) {
        self.chat = chat
        self.kind = kind
        self.title = title
        self.peer = peer
    }
}

extension MembershipAnswer: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .app(let answer): writer.write(tag: 80, answer)
        case .account(let account): writer.write(tag: 0, account)
        case .chats(let position, let chats): writer.write(tag: 1, position, chats)
        case .chat(let kind, let title, let version, let pending, let members):
            writer.write(tag: 2)
            writer.writeFlag(kind)
            writer.write(title, version, pending, members)
        case .image(let image): writer.write(tag: 235, image)
        case .invites(let invites): writer.write(tag: 64, invites)
        case .preview(let group): writer.write(tag: 65, group)
        case .outbox(let changes):
            writer.write(tag: 3)
            writer.writeList(changes) { $0.writeStored($1) }
        case .counts(let users, let chats, let outbox): writer.write(tag: 4, users, chats, outbox)
        case .refused(let refusal): writer.write(tag: 5, refusal)
        // A chat list takes the oldest encoding that has room for its fields.
        case .chatList(let list) where list.accountVersion > 0 || !list.blocked.isEmpty:
            writer.write(tag: 106, list, list.timeline, list.lastRecovery, list.keyPackages)
            writer.write(list.accountVersion, list.blocked)
        case .chatList(let list) where !list.keyPackages.isEmpty:
            writer.write(tag: 105, list, list.timeline, list.lastRecovery, list.keyPackages)
        case .chatList(let list) where list.timeline != .unnamed || list.lastRecovery > .zero:
            writer.write(tag: 96, list, list.timeline, list.lastRecovery)
        case .chatList(let list): writer.write(tag: 6, list)
        case .lastRevocations(let through, let epoch, let revocations):
            writer.write(tag: 97, through, epoch, revocations)
        case .revocations(let through, let isDone, let revocations):
            writer.write(tag: 7, through, isDone, revocations)
        case .devices(let devices): writer.write(tag: 8, devices)
        case .friends(let users, let relations, let profiles):
            writer.write(tag: 9, users, relations, profiles)
        case .blocked(let users): writer.write(tag: 10, users)
        case .profiles(let profiles): writer.write(tag: 11, profiles)
        case .data(let values): writer.write(tag: 12, values)
        case .updates(let list): writer.write(tag: 13, list)
        case .settings(let settings): writer.write(tag: 14, settings)
        case .visible(let list): writer.write(tag: 15, list)
        case .privateReaders(let users): writer.write(tag: 16, users)
        case .blocks(let blocks): writer.write(tag: 17, blocks)
        case .filteringRecipients(let recipients)
        where recipients.contains(where: { $0.partitions.count < Limits.partitionsCount }):
            writer.write(tag: 242)
            writer.writeList(recipients) { $1.encodeWithPartitions(into: &$0) }
        case .filteringRecipients(let recipients):
            guard recipients.contains(where: { $0.requests != RequestedChats() }) else {
                return writer.write(tag: 120, recipients)
            }
            writer.write(tag: 140)
            writer.writeList(recipients) { $0.write($1, $1.requests) }
        case .pushRecipients(let recipients): writer.write(tag: 18, recipients)
        case .choices(let choices): writer.write(tag: 98, choices)
        case .directory(let profiles, let next): writer.write(tag: 99, profiles, next)
        case .withheld(let users, let readers): writer.write(tag: 100, users, readers)
        case .users(let users): writer.write(tag: 101, users)
        case .bans(let bans): writer.write(tag: 102, bans)
        case .partition(let answer): writer.write(tag: 103, answer)
        case .timeline(let timeline): writer.write(tag: 104, timeline)
        case .logIns(let logIns): writer.write(tag: 121, logIns)
        case .ownAccount(let account, let choices): writer.write(tag: 122, account, choices)
        case .revokedAt(let index): writer.write(tag: Self.revokedAtTag, index)
        case .hitContext(let senders, let cleared): writer.write(tag: 253, senders, cleared)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 80: self = .app(try reader.read())
        case 0: self = .account(try reader.read())
        case 1: self = try reader.readCase(Self.chats)
        case 2:
            self = .chat(
                kind: try reader.readKindFlag(), title: try reader.readCountedText(),
                version: try reader.read(), pending: try reader.readBool(),
                try reader.readList())
        case 235: self = .image(try reader.read())
        case 64: self = .invites(try reader.readList())
        case 65: self = .preview(try reader.read())
        case 3:
            var changes: [MembershipChange] = []
            let count = try reader.read(UInt32.self)
            for _ in 0..<count { changes.append(try reader.readStoredChange()) }
            self = .outbox(changes)
        case 4: self = try reader.readCase(Self.counts)
        case 5: self = .refused(try reader.read())
        case 6: self = .chatList(try reader.read())
        case let tag where tag == 96 || tag == 105 || tag == 106:
            var list: UserChatList = try reader.read()
            (list.timeline, list.lastRecovery) = try reader.readFields()
            if tag >= 105 { list.keyPackages = try reader.readList() }
            if tag == 106 { (list.accountVersion, list.blocked) = try reader.readFields() }
            self = .chatList(list)
        case 7: self = try reader.readCase(Self.revocations)
        case 97: self = try reader.readCase(Self.lastRevocations)
        case 8: self = .devices(try reader.readList())
        case 9: self = try reader.readCase(Self.friends)
        case 10: self = .blocked(try reader.readList())
        case 11: self = .profiles(try reader.readList())
        case 12: self = .data(try reader.readList())
        case 13: self = .updates(try reader.read())
        case 14: self = .settings(try reader.read())
        case 15: self = .visible(try reader.readList())
        case 16: self = .privateReaders(try reader.readList())
        case 17: self = .blocks(try reader.readList())
        case 120: self = .filteringRecipients(try reader.readList())
        case 140:
            self = .filteringRecipients(
                try reader.readList { (reader) throws(DecodeFailure) in
                    var recipient: FilteringRecipient = try reader.read()
                    recipient.requests = try reader.read()
                    return recipient
                })
        case 242:
            self = .filteringRecipients(
                try reader.readList(FilteringRecipient.init(withPartitionsFrom:)))
        case 18: self = .pushRecipients(try reader.readList())
        case 98: self = .choices(try reader.read())
        case 99: self = try reader.readCase(Self.directory)
        case 100: self = try reader.readCase(Self.withheld)
        case 101: self = .users(try reader.readList())
        case 102: self = .bans(try reader.read())
        case 103: self = .partition(try reader.read())
        case 104: self = .timeline(try reader.readOptional())
        case 121: self = .logIns(try reader.readList())
        case 122: self = try reader.readCase(Self.ownAccount)
        case Self.revokedAtTag: self = .revokedAt(try reader.read())
        case 253: self = try reader.readCase(Self.hitContext)
        case let tag: throw reader.unknown("membership answer", tag: tag)
        }
    }
}

extension ListedChat: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(chat)
        writer.writeFlag(kind)
        writer.write(title, peer)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(
            chat: try reader.read(), kind: try reader.readKindFlag(),
            title: try reader.readCountedText(), peer: try reader.readOptional())
    }
}

extension UserChatList: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        let isSame: Bool? = hasSameSettings ? true : nil
        writer.write(position, count, partitions)
        writer.write(added: .sameSettings, isSame, before: settings)
        writer.write(values, updates)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (position, count, partitions) = try reader.readFields()
        let added: (Bool?, [ChatID]) = try reader.read(added: .sameSettings)
        (hasSameSettings, settings) = (added.0 ?? false, added.1)
        (values, updates) = try reader.readFields()
    }
}

extension UserUpdateList: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(through, updates, isComplete) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (through, updates, isComplete) = try reader.readFields()
    }
}

extension DeviceDescription: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(device, client, lastSeen, hasPush)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (device, client, lastSeen, hasPush) = try reader.readFields()
    }
}

extension OwnValue: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(key, version, value) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (key, version, value) = try reader.readFields()
    }
}
