internal import Base
internal import ChatTypes
internal import MembershipWire

/// What the membership group keeps for apps and for moderation. In a snapshot it comes after the
/// chats.
struct AppState: Sendable {
    struct Key: Sendable {
        let hash: Bytes
        var key: ServerKey
    }

    /// This bit is set in the version byte of a snapshot that contains an `AppState`.
    static let snapshotFlag: UInt8 = 0x80
    /// This bit is set in the version byte of a snapshot that contains `endedIdentities`.
    static let endedFlag: UInt8 = 0x40
    /// This bit is set in the version byte of a snapshot that contains `userData` and
    /// `formerChatIDs`.
    private static let dataFlag: UInt8 = 0x20
    static let allFlags = snapshotFlag | endedFlag | dataFlag

    /// Whether an `AppCommand` was applied. Until then snapshots leave this state out.
    var isUsed = false
    /// The external ids: an app's own ids for users and, below, for chats.
    var externalUsers = TextTable<UserID>.unique
    var externalChats = TextTable<ChatID>.unique
    /// The external ids that chats had before the ids were freed. Hooks, which send events to the
    /// operator's servers, may be behind and still need them for these chats' last events.
    private var formerChatIDs = TextTable<ChatID>()
    var avatars = TextTable<UserID>()
    /// The JSON objects that apps have stored for users (`AppData`), unless they are empty.
    private var userData = TextTable<UserID>()
    /// The accounts of server keys, ascending. An account stays a bot when its keys are revoked.
    var bots: [UserID] = []
    /// The server keys, the oldest first. Some may be revoked already: each key is also stored as a
    /// device of its bot, and is valid until that device is removed.
    var keys: [Key] = []
    var reports = ReportLog()
    var audit = AuditLog()
    /// The external ids of accounts that were deleted lately.
    var endedIdentities = EndedIdentities()

    /// What the version byte of a snapshot says of this state.
    var snapshotFlags: UInt8 {
        (isUsed ? Self.snapshotFlag : 0) | (endedIdentities.isEmpty ? 0 : Self.endedFlag)
            | (userData.hasRows || formerChatIDs.hasRows ? Self.dataFlag : 0)
    }

    func isBot(_ user: UserID) -> Bool {
        let place = bots.indices.lowerBound { bots[$0] < user }
        return place < bots.count && bots[place] == user
    }

    func profile(of user: UserID) -> AppProfile {
        var profile = AppProfile()
        profile.external = externalUsers[user]
        profile.avatar = avatars[user]
        profile.isBot = isBot(user)
        profile.data = data(of: user)
        return profile
    }

    /// The profile that clients see. If the account has no external id from its creation, the first
    /// id that was linked to it later serves as `external`.
    func profile(of user: UserID, _ state: UserState) -> AppProfile {
        var profile = profile(of: user)
        if profile.external.isEmpty, let linked = state.access?.linked.first {
            profile.external = linked.external
        }
        return profile
    }

    mutating func set(avatar: Bytes, for user: UserID) {
        isUsed = true
        avatars.set(avatar, for: user)
    }

    private func data(of user: UserID) -> AppData? {
        let json = userData[user]
        return json.isEmpty ? nil : AppData(json: json)
    }

    /// Returns false and changes nothing if the result would be too long.
    mutating func merge(_ change: AppData, intoDataOf user: UserID) -> Bool {
        guard let merged = (data(of: user) ?? .empty).merging(change) else { return false }
        userData.set(merged.isEmpty ? Bytes() : merged.json, for: user)
        return true
    }

    /// The chat's present or former external id; empty for none.
    func externalID(of chat: ChatID) -> Bytes {
        let present = externalChats[chat]
        return present.isEmpty ? formerChatIDs[chat] : present
    }

    /// Frees the chat's external id for another chat, and returns it; empty if there is none. The
    /// id is also reserved in the partition to which it hashes. The caller must release or move it
    /// there.
    @discardableResult
    mutating func retireExternalID(of chat: ChatID) -> Bytes {
        let external = externalChats[chat]
        guard !external.isEmpty else { return external }
        externalChats.set(Bytes(), for: chat)
        formerChatIDs.set(external, for: chat)
        return external
    }

    /// No hook needs the chat's former external id any more.
    mutating func forget(freed chat: ChatID) {
        externalChats.remove(chat)
        formerChatIDs.remove(chat)
    }

    /// The account was deleted. Its external id is free for a new one.
    mutating func forget(_ user: UserID) {
        externalUsers.set(Bytes(), for: user)
        avatars.set(Bytes(), for: user)
        userData.set(Bytes(), for: user)
    }

    /// The name of an account that has none of its own. No `AccountName` begins like this.
    static func name(of user: UserID) -> String { "~" + user.digits }

    /// The account that would have a name like `~17`.
    static func user(named name: String) -> UserID? {
        guard name.utf8.first == UInt8(ascii: "~") else { return nil }
        return Bytes(name).suffix(from: 1).decimalNumber.map { UserID($0) }
    }

    /// The part of this state that a group with these partitions takes over in a split.
    func kept(by partitions: PartitionRange) -> AppState {
        var kept = AppState()
        kept.isUsed = true
        kept.externalUsers.add(of: externalUsers, in: partitions)
        kept.externalChats.add(of: externalChats, in: partitions)
        kept.avatars.add(of: avatars, in: partitions)
        kept.userData.add(of: userData, in: partitions)
        kept.formerChatIDs.add(of: formerChatIDs, in: partitions)
        kept.bots = bots.filter { partitions.contains(.inAccounts($0)) }
        kept.keys = keys.filter { partitions.contains(.inAccounts($0.key.bot)) }
        if partitions.contains(.moderation) { (kept.reports, kept.audit) = (reports, audit) }
        kept.endedIdentities = endedIdentities.kept(by: partitions)
        return kept
    }

    func encode(into writer: inout ByteWriter) {
        guard isUsed else { return }
        externalUsers.encode(into: &writer)
        externalChats.encode(into: &writer)
        avatars.encode(into: &writer)
        writer.write(list: bots)
        writer.writeList(keys) { $0.write($1.hash, $1.key) }
        writer.write(reports, audit)
        if !endedIdentities.isEmpty { writer.write(endedIdentities) }
        guard snapshotFlags & Self.dataFlag != 0 else { return }
        userData.encode(into: &writer)
        formerChatIDs.encode(into: &writer)
    }

    mutating func restore(
        from reader: inout ByteReader, flags: UInt8, nextUser: UserID, nextChat: ChatID
    ) throws(DecodeFailure) {
        isUsed = flags & Self.snapshotFlag != 0
        guard isUsed else { return try reader.expect(flags == 0, "flags of a snapshot") }
        try externalUsers.restore(from: &reader, below: nextUser)
        try externalChats.restore(from: &reader, below: nextChat)
        try avatars.restore(from: &reader, below: nextUser)
        bots = try reader.readList()
        try reader.expect(zip(bots, bots.dropFirst()).allSatisfy { $0 < $1 }, "bots")
        keys = try reader.readList { (reader) throws(DecodeFailure) in
            Key(hash: try reader.readCounted().detached(), key: try reader.read())
        }
        (reports, audit) = try reader.readFields()
        if flags & Self.endedFlag != 0 { endedIdentities = try reader.read() }
        guard flags & Self.dataFlag != 0 else { return }
        try userData.restore(from: &reader, below: nextUser)
        try formerChatIDs.restore(from: &reader, below: nextChat)
    }
}
