public import Base
internal import ChatTypes
internal import MembershipWire

/// The state machine of a membership group: accounts and their devices, chats and their members,
/// and an outbox of changes that the chats' message groups have not applied yet.
public struct MembershipMachine: ReplicatedMachine {
    public typealias Effect = MembershipEffect

    public let group: ReplicaGroupID
    /// They never change. The group has the users, chats and keys that fall into them.
    public internal(set) var partitions = PartitionRange.allPartitions
    /// The limits of the command that is being applied.
    private(set) var limits = MachineLimits()
    /// The format of that command's rules. `follow` leaves it alone: a successor is made by the
    /// rules of its parent's last command.
    private(set) var format: ClusterFormat = .first
    /// Ascending by id, see `index(of:)`.
    var users = ChunkedArray<UserState>()
    /// Ascending by id.
    var chats = ChunkedArray<ChatRecord>()
    /// The id of the newest device.
    var devicesCreated: UInt64 = 0
    var restores = Restores()
    var names = LookupTable<AccountName>()
    var nameIndex = NameIndex()
    var directs = LookupTable<DirectPair>()
    /// The users who have each push token. Empty until `restores.isUpgraded`.
    var pushOwners = LookupTable<PushIdentity>()
    /// The users who have each linked identity and each confirmed address.
    var accessOwners = LookupTable<UniqueKey>()
    var apps = AppState()
    var revocations = RevocationLog()
    /// Milliseconds of log time since the first `AccountCommand`, without jumps: clocks that were
    /// far ahead for a while must not end a revocation.
    private(set) var accountsAge: UInt64 = 0
    /// The latest log time since then. Tokens have been issued until then at most.
    private(set) var latestTime = WallTime(milliseconds: .min)
    /// The format version of this state's snapshots.
    var version = MembershipSnapshot.firstVersion
    var pendingChats = PendingChats()
    var outboxCount = 0
    // These three stay empty in a group that has all partitions.
    var pointers = PointerTable()
    var crossPartitionQueue = CrossPartitionQueue()
    var trails = Trails()
    /// Whether such a group has counted an erasure, so that a restore counts one too.
    var knowsOfErasure = false
    /// What the command that is being applied has brought along, and what it has begun.
    var context = CallContext()
    var consequences: [Consequence] = []
    /// The time that this command wants for all changes that it decides.
    private(set) var importTime: WallTime?
    /// The devices that this command has added or removed, with the index of their user.
    var deviceChanges: [(index: Int, change: DeviceChange)] = []
    /// Rises with each erasure of an account and each purge of deleted chats, and is 0 only if
    /// there never was one. It is no part of the state: replicas may differ.
    public internal(set) var erasuresCount = 0
    /// The log index and the log time of the last command. The index never decreases.
    private(set) var applied: AppliedPosition

    public init(group: ReplicaGroupID) {
        self.group = group
        applied = AppliedPosition(index: .zero, time: WallTime(milliseconds: 0))
    }

    public init(group: ReplicaGroupID, restoring bytes: Bytes) throws(DecodeFailure) {
        self.init(group: group)
        var reader = ByteReader(bytes)
        let ids = try restoreDivision(from: &reader)
        restores = try Restores(atStartOf: &reader)
        if let ids { (restores.users, restores.chats) = ids }
        version = try reader.read(UInt8.self)
        let flags = version & AppState.allFlags
        version &= ~flags
        let versions = MembershipSnapshot.firstVersion...MembershipSnapshot.accountsVersion
        try reader.expect(versions.contains(version), "snapshot format \(version)")
        applied = AppliedPosition(index: try reader.read(), time: try reader.read())
        devicesCreated = try reader.read()
        let usersCount = try reader.read(UInt32.self)
        let isFirst = version == MembershipSnapshot.firstVersion
        if !isFirst { (accountsAge, latestTime) = (try reader.read(), try reader.read()) }
        try reader.expect(accountsAge < 1 << 62, "age of the accounts")
        names.reserve(min(Int(usersCount), reader.left / 32))
        for _ in 0..<usersCount { try restoreUser(from: &reader, isFirst: isFirst) }
        restoreRevocations()
        let chatsCount = try reader.read(UInt32.self)
        for _ in 0..<chatsCount { try restoreChat(from: &reader) }
        try checkCreations(reader)
        try apps.restore(
            from: &reader, flags: flags, nextUser: user(at: users.count), nextChat: nextChat)
        if isDivided { try restoreCopies(from: &reader) }
        try reader.expectEnd()
    }

    /// A successor without users and chats. It goes on with its parent's clocks and numbers.
    init(group: ReplicaGroupID, continuing parent: MembershipMachine) {
        self.init(group: group)
        applied = AppliedPosition(index: parent.applied.index, time: parent.applied.time)
        (accountsAge, latestTime) = (parent.accountsAge, parent.latestTime)
        (devicesCreated, restores) = (parent.devicesCreated, parent.restores)
        (knowsOfErasure, erasuresCount) = (parent.knowsOfErasure, parent.knowsOfErasure ? 1 : 0)
    }

    public mutating func apply(
        _ command: Bytes, at position: AppliedPosition, into effects: inout [MembershipEffect]
    ) -> Bytes {
        if version != MembershipSnapshot.firstVersion {
            accountsAge += MembershipBounds.step(from: applied.time, to: position.time)
        }
        // An empty group that is upgraded draws an epoch of tokens while nodes serve clients.
        if applied.index == .zero, restores.timeline != nil { effects.append(.tokensVoided) }
        applied = AppliedPosition(
            index: max(applied.index, position.index), time: position.time)
        limits = position.rules.limits
        format = position.rules.format
        upgradeIfDue(into: &effects)
        let decoded: MembershipCommand
        do throws(DecodeFailure) {
            decoded = try MembershipCommand(decoding: command)
        } catch {
            return MembershipReply.refused(.undecodable).encoded()
        }
        let reply = call(decoded, into: &effects)
        // After the reply, because a log-out must not wait for the groups of all the user's chats.
        if !deviceChanges.isEmpty { announceDeviceChanges(into: &effects) }
        // Nobody waits for these, but the leader must send them.
        if !consequences.isEmpty { _ = takeConsequences(into: &effects) }
        return reply.encoded()
    }

    public var snapshot: any MachineSnapshot {
        let state = restores.prefixing(currentSnapshot)
        return isDivided ? DividedSnapshot(self, around: state) : state
    }

    public var digest: UInt64 { XXH64.hash(snapshot.encode()) }

    private var currentSnapshot: MembershipSnapshot {
        MembershipSnapshot(
            version: version, apps: apps, applied: applied, accountsAge: accountsAge,
            latestTime: latestTime, devicesCreated: devicesCreated, users: users, chats: chats)
    }

    mutating func carryOut(
        _ command: MembershipCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch command {
        case .partition(let command): return carryOut(command, into: &effects)
        case .app, .access:
            version = MembershipSnapshot.accountsVersion
            latestTime = max(latestTime, applied.time)
            guard isDivided, let key = command.uniqueKey else {
                return carryOut(keyed: command, into: &effects)
            }
            return carryOut(command, under: key, into: &effects)
        case .register(let name, let displayName, let email, let hash):
            return register(name: name, displayName: displayName, email: email, hash: hash)
        case .openDevice(let user, let device, let label):
            return openDevice(of: user, device, label: label)
        case .createDirect(let actor, let other):
            return createDirect(by: actor, with: other, into: &effects)
        case .createGroup(let group): return createGroup(group, into: &effects)
        case .setMember(let actor, let chat, let user, let role):
            return setMember(user, role: role, in: chat, by: ChatActor(actor), into: &effects)
        case .removeMember(let actor, let chat, let user):
            return removeMember(user, from: chat, by: ChatActor(actor), into: &effects)
        case .group(let command):
            version = max(version, MembershipSnapshot.accountsVersion)
            importTime = command.importTime
            defer { importTime = nil }
            return change(command, into: &effects)
        case .delivered(let chat, let version, let seq):
            return settle(chat, version: version, at: seq, into: &effects)
        case .account(let command):
            version = MembershipSnapshot.accountsVersion
            latestTime = max(latestTime, applied.time)
            return change(command, into: &effects)
        case .timeline(let command): return carryOut(command, into: &effects)
        case .privacy(let command):
            version = MembershipSnapshot.accountsVersion
            return carryOut(command, into: &effects)
        case .keyPackages(let command): return carryOut(command)
        case .answered(let list): return accept(answered: list, into: &effects)
        case .awaitChanges(let user, let first, let last):
            return lastPendingChange(by: user, after: first, through: last)
        case .seen(let list):
            version = MembershipSnapshot.accountsVersion
            return record(list)
        }
    }

    /// Runs a command that may have a `uniqueKey`, once that key is settled.
    mutating func carryOut(
        keyed command: MembershipCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch command {
        case .app(let command): carryOut(command, into: &effects)
        case .access(let command): carryOut(command, into: &effects)
        default: .refused(.undecodable)
        }
    }

    /// Gives the next id to a new account.
    mutating func add(_ user: UserState) {
        restores.users.advance()
        users.append(user)
    }

    /// Nil if no id is left. Like those of users and chats, it falls into this group's partitions.
    mutating func newDevice() -> DeviceID? {
        guard devicesCreated < .max else { return nil }
        let id = Numbering.firstID(from: devicesCreated + 1, in: partitions)
        devicesCreated = id
        return DeviceID(id)
    }

    /// The user's place in `users`; nil if no user of this group has this id.
    func index(of user: UserID) -> Int? {
        restores.users.place(of: user.rawValue, among: users.count)
    }

    /// The chat's place in `chats`; nil if no chat has this id.
    func index(of chat: ChatID) -> Int? {
        restores.chats.place(of: chat.rawValue, among: chats.count)
    }
}
