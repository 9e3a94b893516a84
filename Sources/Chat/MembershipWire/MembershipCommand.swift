public import Base
public import ChatTypes

/// A command in the log of the membership group.
public enum MembershipCommand: Hashable, Sendable {
    /// Creates an account. `hash` is a crypt(3) string: hashing is slow and needs randomness, so
    /// the caller does it.
    case register(name: String, displayName: String, email: String, hash: Bytes)
    /// Records a successful log-in: creates a device, or renames one that the user has.
    case openDevice(user: UserID, device: DeviceID?, label: String)
    case createDirect(actor: UserID, other: UserID)
    case createGroup(CreateGroup)
    /// Adds a user to a group chat, or changes a member's role.
    case setMember(actor: UserID, chat: ChatID, user: UserID, role: ChatRole?)
    case removeMember(actor: UserID, chat: ChatID, user: UserID)
    case group(GroupCommand)
    /// The chat's message group has applied the change `version` at `seq`, so the change can leave
    /// the outbox.
    case delivered(chat: ChatID, version: UInt64, seq: SequenceNumber)
    case account(AccountCommand)
    /// Records when these users, whose last socket has closed, were last online.
    case seen([LastSeen])
    indirect case app(AppCommand)
    /// Invalidates all tokens, or repairs the state after a loss of log entries.
    case timeline(TimelineCommand)
    case privacy(PrivacyCommand)
    /// These members have written in a chat or read it, which accepts it if it is a chat request.
    case answered([AnsweredChat])
    /// Lets a caller wait for changes that are still in the outbox; it changes nothing itself.
    /// Among the chats above `after` and up to `through`, it finds the last one with a pending
    /// change by this user. The reply names that chat's latest change.
    case awaitChanges(by: UserID, after: ChatID, through: ChatID)
    /// The commands that exist because a cluster can have several membership groups.
    indirect case partition(PartitionCommand)
    indirect case keyPackages(KeyPackageCommand)
    /// Logs in to an account, or changes who can log in.
    indirect case access(AccessCommand)
}

public struct CreateGroup: Hashable, Sendable {
    public var actor: UserID
    public var title: String
    /// The order and duplicates do not matter. The actor need not be listed.
    public var members: [UserID]
    /// Whether members who join later can read earlier messages.
    public var history: HistoryAccess
    /// Whether to return an existing group chat that has exactly these members.
    public var reuses: Bool
    /// The caller's `Idempotency-Key`: a retry within 24 hours of log time returns the first chat.
    /// At most 64 bytes; empty for none.
    public var key: Bytes
    public var isSealed = false
    /// Whether the actor is the bot of a server key that manages all chats. The group chat then has
    /// no owner, and the actor does not become a member unless it is in `members`.
    public var isByKey = false
    /// Ignored if an existing group chat is returned.
    @OnHeap public var settings: GroupSettings?

    public init(
        actor: UserID, title: String, members: [UserID], history: HistoryAccess = .all,
        reuses: Bool = false, key: Bytes = Bytes()
    ) {
        self.actor = actor
        self.title = title
        self.members = members
        self.history = history
        self.reuses = reuses
        self.key = key
    }

    /// The members of the new group chat, each once, ascending. A server key may create a group
    /// chat without members.
    public var allMembers: [UserID] { isByKey ? Set(members).sorted() : allUsers }

    /// The members and the actor, each once, ascending.
    public var allUsers: [UserID] {
        var set: [UserID] = []
        for user in (members + [actor]).sorted() where set.last != user { set.append(user) }
        return set
    }
}

extension MembershipCommand: ByteCodable {
    static let partitionTag: UInt8 = 100

    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .app(let command): writer.write(tag: 80, command)
        case .register(let name, let displayName, let email, let hash):
            writer.write(tag: 0, name, displayName, email, hash)
        case .openDevice(let user, let device, let label): writer.write(tag: 1, user, device, label)
        case .createDirect(let actor, let other): writer.write(tag: 2, actor, other)
        case .createGroup(let group): writer.write(tag: 3, group)
        case .setMember(let actor, let chat, let user, let role):
            writer.write(tag: 4, actor, chat, user, role)
        case .removeMember(let actor, let chat, let user): writer.write(tag: 5, actor, chat, user)
        case .group(let command): writer.write(tag: 64, command)
        case .delivered(let chat, let version, let seq): writer.write(tag: 6, chat, version, seq)
        case .account(let command): writer.write(tag: 7, command)
        case .seen(let list): writer.write(tag: 8, list)
        case .timeline(let command): writer.write(tag: 96, command)
        case .privacy(let command): writer.write(tag: 97, command)
        case .answered(let list): writer.write(tag: 98, list)
        case .awaitChanges(let user, let first, let last): writer.write(tag: 99, user, first, last)
        case .partition(let command): writer.write(tag: Self.partitionTag, command)
        case .keyPackages(let command): writer.write(tag: 101, command)
        case .access(let command): writer.write(tag: 102, command)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 80: self = .app(try reader.read())
        case 0: self = try reader.readCase(Self.register)
        case 1: self = try reader.readCase(Self.openDevice)
        case 2: self = try reader.readCase(Self.createDirect)
        case 3: self = .createGroup(try reader.read())
        case 4: self = try reader.readCase(Self.setMember)
        case 5: self = try reader.readCase(Self.removeMember)
        case 64: self = .group(try reader.read())
        case 6: self = try reader.readCase(Self.delivered)
        case 7: self = .account(try reader.read())
        case 8: self = .seen(try reader.readList())
        case 96: self = .timeline(try reader.read())
        case 97: self = .privacy(try reader.read())
        case 98: self = .answered(try reader.readList())
        case 99: self = try reader.readCase(Self.awaitChanges)
        case Self.partitionTag: self = .partition(try reader.read())
        case 101: self = .keyPackages(try reader.read())
        case 102: self = .access(try reader.read())
        case let tag: throw reader.unknown("membership command", tag: tag)
        }
    }
}

extension CreateGroup: ByteCodable {
    private static let settingsTag: UInt8 = 235

    public func encode(into writer: inout ByteWriter) {
        writer.write(actor, title, members)
        // `settings`, `isByKey` and `isSealed` were added later. Each begins with a tag of its own,
        // and is left out if it is nil or false.
        if let settings { writer.write(tag: Self.settingsTag, settings) }
        writer.writeKeyMark(if: isByKey)
        if isSealed { writer.write(tag: ByteWriter.additionTag) }
        writer.writeFlag(history)
        writer.write(reuses, key)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (actor, title, members) = try reader.readFields()
        var (ahead, given) = (reader, GroupSettings?.none)
        if try ahead.read(UInt8.self) == Self.settingsTag {
            given = try GroupSettings(from: &ahead)
            reader = ahead
        }
        isByKey = try reader.skipKeyMark()
        isSealed = try reader.skipAdditionTag()
        history = try reader.readHistoryFlag()
        (reuses, key) = try reader.readFields()
        settings = given
    }
}
