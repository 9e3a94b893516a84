public import Base
internal import ChatTypes
internal import MembershipWire

/// The state machine of a membership group: accounts and their devices, and chats and their
/// members.
///
/// A chat's messages are in a message group, which has a Raft log of its own. That group must know
/// exactly from which message on a user may read and write. But a change of members depends on
/// accounts, blocks and limits, which only the membership group knows. No log entry can change both
/// groups at once.
///
/// So this state machine decides each change, gives it the chat's next version, and puts it into
/// the chat's outbox, all in one command. The leader sends the chat's oldest pending change to the
/// message group. The change takes effect when that group adds it to the chat as an entry, and the
/// command `delivered` then removes it from the outbox. The outbox is replicated, so a new leader
/// sends what is left. The message group recognises a duplicate by its version.
///
/// For example, chat 17 has version 4, and Anna removes Ben. The reply is `pending` with version 5.
/// The message group adds the `leave` as entry 120, and Ben can read nothing from that entry on.
/// Anna's call is answered only after that.
///
/// Users and chats are stored in arrays. In the extensions of this type, an `index` or a `place` is
/// usually a position in `users` or `chats`. A group is "divided" if other membership groups have
/// some of the partitions.
public struct MembershipMachine: ReplicatedMachine {
    public typealias Effect = MembershipEffect

    public let group: ReplicaGroupID
    /// The range never changes. The group stores the users, chats and unique keys that hash to
    /// these partitions.
    public internal(set) var partitions = PartitionRange.allPartitions
    /// The limits of the command that is being applied.
    private(set) var limits = MachineLimits()
    /// The cluster format under which the present or last command is applied. A change of rules
    /// (`follow`) does not set it, because a split must use the format of the parent's last
    /// command.
    private(set) var format: ClusterFormat = .first
    /// The format of the last rules in the log, for queries. Unlike `format`, it is known right
    /// after a start or an upgrade, before any command.
    var followedFormat: ClusterFormat = .first
    /// The timelines of these rules, against which queries check cursors.
    var timelines = Timelines()
    /// Ascending by id, see `index(of:)`.
    var users = ChunkedArray<UserState>()
    /// Ascending by id.
    var chats = ChatRecords()
    /// The id of the newest device.
    var devicesCreated: UInt64 = 0
    /// What the group keeps because of restores and recoveries, such as the ids that it has skipped
    /// so that no lost id is given out again. It therefore also maps ids to indexes.
    var restores = Restores()
    /// Finds an account by its exact name.
    var names = LookupTable<AccountName>()
    /// Serves searches for users by the words of their names.
    var nameIndex = NameIndex()
    /// Finds the direct chat of two users.
    var directs = LookupTable<DirectPair>()
    /// The users who have each push token. Empty until the upgrade to format 3.
    var pushOwners = LookupTable<PushIdentity>()
    /// The users who have each confirmed e-mail address and each linked identity, which is an id at
    /// an app or an identity provider.
    var accessOwners = LookupTable<UniqueKey>()
    var apps = AppState()
    var revocations = RevocationLog()
    /// The deleted accounts that still have chats to leave or close, each with the chat at which
    /// its next page begins.
    public internal(set) var unfinishedDeletions: SortedMap<UserID, ChatID> = SortedMap()
    /// Milliseconds of log time since the first `AccountCommand`, with large jumps left out.
    /// Revocations expire by this clock, so that clocks which were far ahead for a while cannot end
    /// one early.
    private(set) var accountsAge: UInt64 = 0
    /// The highest log time of any command about accounts. No token was issued later.
    private(set) var latestTime = WallTime(milliseconds: .min)
    /// The version in which this state's snapshots are written.
    var version = MembershipSnapshot.firstVersion
    /// The chats that have changes in the outbox. `outboxCount` is the number of these changes.
    var pendingChats = PendingChats()
    var outboxCount = 0
    // These three stay empty in a group that has all partitions. `pointers` has the owners of
    // unique keys (such as names) who are in other groups. `crossPartitionQueue` has the commands
    // that other groups have yet to apply. `trails` records what further work the commands from
    // other groups have caused, so that their callers can wait for it.
    var pointers = PointerTable()
    var crossPartitionQueue = CrossPartitionQueue()
    var trails = Trails()
    /// Whether a divided group has ever been told of an erasure (`countErasure`). Snapshots store
    /// this, so that `erasuresCount` is not 0 in a state that was read from one.
    var knowsOfErasure = false
    /// For the command that is being applied: what its call has read from other groups, and the
    /// work for which the caller must wait.
    var context = CallContext()
    var consequences: [Consequence] = []
    /// The effects of `follow`, which the next command returns. They only wake the leader's sender
    /// of cross-partition commands, so snapshots leave them out.
    var effectsOfRules: [MembershipEffect] = []
    /// During an import, the time that the present command gives to all its changes.
    private(set) var importTime: WallTime?
    /// The devices that this command has added or removed, with the index of their user.
    var deviceChanges: [(index: Int, change: DeviceChange)] = []
    /// Rises with each erasure of an account and each purge of deleted chats, and is 0 only if
    /// there never was one. It is not part of the replicated state, so replicas may have different
    /// counts.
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
        try restoreDeletions(from: &reader)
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
        // The count may be damaged, so reserve room for at most one user per 32 remaining bytes.
        names.reserve(min(Int(usersCount), reader.left / 32))
        for _ in 0..<usersCount { try restoreUser(from: &reader, isFirst: isFirst) }
        restoreRevocations()
        try reader.expect(areDeletionsValid, "account of an unfinished deletion")
        let chatsCount = try reader.read(UInt32.self)
        for _ in 0..<chatsCount { try restoreChat(from: &reader) }
        try checkCreations(reader)
        try apps.restore(
            from: &reader, flags: flags, nextUser: user(at: users.count), nextChat: nextChat)
        if isDivided { try restoreCopies(from: &reader) }
        try reader.expectEnd()
    }

    /// Makes the empty state of a successor in a split. It continues its parent's clocks and
    /// counters.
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
        // Each token's signature covers a number, the token epoch. Before a group's first command,
        // `follow` has chosen a new one, which invalidates all earlier tokens. After an upgrade,
        // nodes may be serving clients already, so they must be told.
        if applied.index == .zero, restores.timeline != nil { effects.append(.tokensVoided) }
        applied = AppliedPosition(
            index: max(applied.index, position.index), time: position.time)
        limits = position.rules.limits
        format = position.rules.format
        upgradeIfDue(into: &effects)
        if !effectsOfRules.isEmpty {
            effects += effectsOfRules
            effectsOfRules = []
        }
        let decoded: MembershipCommand
        do throws(DecodeFailure) {
            decoded = try MembershipCommand(decoding: command)
        } catch {
            return MembershipReply.refused(.undecodable).encoded()
        }
        let reply = call(decoded, into: &effects)
        // Tell the user's sealed chats of added and removed devices. This comes after the reply is
        // made, so the caller does not wait for it. Otherwise a log-out would need the groups of
        // all the user's chats.
        if !deviceChanges.isEmpty { announceDeviceChanges(into: &effects) }
        // No caller waits for the remaining consequences, but the leader must still be told to send
        // their commands.
        if !consequences.isEmpty { _ = takeConsequences(into: &effects) }
        return reply.encoded()
    }

    public var snapshot: any MachineSnapshot {
        let state = prefixingDeletions(restores.prefixing(currentSnapshot))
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

    /// Runs a command that may need a `uniqueKey`, such as an app's id for a user, once it is clear
    /// that no other group gives that key away.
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

    /// Returns the next device id; nil if none is left. Like the ids of users and chats, it falls
    /// into this group's partitions, so no other group gives the same id.
    mutating func newDevice() -> DeviceID? {
        guard devicesCreated < .max else { return nil }
        let id = Numbering.firstID(from: devicesCreated + 1, in: partitions)
        devicesCreated = id
        return DeviceID(id)
    }

    /// The user's index in `users`; nil if no user of this group has this id.
    func index(of user: UserID) -> Int? {
        restores.users.place(of: user.rawValue, among: users.count)
    }

    /// The chat's index in `chats`; nil if no chat has this id, or if it is freed.
    func index(of chat: ChatID) -> Int? {
        let place: Int? = restores.chats.place(of: chat.rawValue, among: chats.count)
        return place.flatMap { chats.isFreed(at: $0) ? nil : $0 }
    }
}
