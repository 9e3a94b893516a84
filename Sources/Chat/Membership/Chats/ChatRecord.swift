internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

/// One chat as its membership group has decided it: its members, and the changes that its message
/// group has not applied yet. The changes of a chat are numbered 1, 2, 3 and so on, and these
/// numbers are its versions.
struct ChatRecord: Sendable {
    struct Member: Sendable {
        let user: UserID
        var role: ChatRole
        /// Flags that the chat needs, such as "bot" or "may not write", copied from an account in
        /// another membership group: the member's own account or, in a direct chat, the other
        /// member's. If that account is in this group, it is read instead.
        var marks: MemberMarks = []
        /// The version of the change that added the member.
        let joinVersion: UInt64
        /// The version of the change that assigned the role.
        var roleVersion: UInt64
    }

    /// A change in the outbox. Its version is not stored, but follows from its index in `pending`.
    struct PendingChange: Sendable {
        let actor: UserID
        /// The time that an import wants for the chat's entry, in place of log time.
        let importTime: WallTime?
        let action: MembershipChange.Action
    }

    let chat: ChatID
    private(set) var kind: ChatKind
    let history: HistoryAccess
    /// The record of a deleted chat stays, so that no other chat gets its id.
    private(set) var isDeleted = false
    var title: String
    /// Nil until `extras` is changed.
    private var storedExtras: Boxed<GroupExtras>?
    /// Ascending by user.
    private(set) var members: [Member] = []
    /// Element n - 1 is the `seq` at which the message group applied version n.
    private(set) var delivered: [SequenceNumber] = []
    /// The outbox: the versions after `delivered.count`, in order.
    private(set) var pending: [PendingChange] = []

    init(chat: ChatID, kind: ChatKind, history: HistoryAccess, title: String) {
        self.chat = chat
        self.kind = kind
        self.history = history
        self.title = title
    }

    /// Settings, bans, silences (times for which members may not write) and invites, which many
    /// chats never use. Any assignment to this property creates `storedExtras`, which snapshots
    /// then contain. Commands of format 1 must not cause that, because nodes of that format cannot
    /// read them.
    var extras: GroupExtras {
        get { storedExtras?.read { $0 } ?? GroupExtras() }
        _modify {
            var box: Boxed<GroupExtras> = storedExtras.take() ?? Boxed(GroupExtras())
            defer { storedExtras = box }
            yield &box.value
        }
    }

    var isSealed: Bool { storedExtras?.read { $0.settings.isSealed } == true }

    /// Whether only admins may post.
    var isChannel: Bool { storedExtras?.read { $0.settings.posting == .admins } == true }

    /// The version of the chat's latest change.
    var version: UInt64 { UInt64(delivered.count + pending.count) }

    /// The change that the message group must apply next.
    var announced: MembershipChange? {
        pending.first.map { next in
            MembershipChange(
                chat: chat, version: UInt64(delivered.count + 1), actor: next.actor,
                importTime: next.importTime, action: next.action)
        }
    }

    /// The reply to a caller who asked for the change `version`.
    func reply(version: UInt64, isNew: Bool) -> MembershipReply {
        guard version > 0, version <= UInt64(delivered.count) else {
            return .pending(chat: chat, version: version, isNew: isNew)
        }
        let seq = delivered[Int(version) - 1]
        return .settled(chat: chat, version: version, seq: seq, isNew: isNew)
    }

    /// Adds a change to the outbox. Returns its version.
    mutating func decide(
        _ action: MembershipChange.Action, by actor: UserID, importTime: WallTime?
    ) -> UInt64 {
        pending.append(PendingChange(actor: actor, importTime: importTime, action: action))
        return version
    }

    /// Records that the message group has applied the oldest pending change.
    ///
    /// - Precondition: a change is pending.
    mutating func settle(at seq: SequenceNumber) {
        pending.removeFirst()
        delivered.append(seq)
    }

    /// Skips versions that the message group has applied, but that this membership group has lost
    /// in a recovery.
    ///
    /// - Precondition: no change is pending.
    mutating func skip(versionsCount: Int, at seq: SequenceNumber) {
        delivered += repeatElement(seq, count: versionsCount)
    }

    /// The version of the pending change by which `user`, who is not a member now, left.
    func pendingLeave(of user: UserID) -> UInt64? {
        for (offset, change) in pending.enumerated().reversed() {
            if change.action.leaver == user { return UInt64(delivered.count + offset + 1) }
        }
        return nil
    }

    /// Turns the chat into a group chat without members or texts, so that most rules need no
    /// special case for deleted chats. The caller must next put the deletion into the outbox.
    mutating func markAsDeleted() {
        (isDeleted, kind, members) = (true, .group, [])
        if isPlanted(.deletedChatKeepsRecord) { return }
        (title, storedExtras) = ("", nil)
    }

    // MARK: Members

    func memberIndex(of user: UserID) -> Int? {
        let index = memberLowerBound(of: user)
        return index < members.count && members[index].user == user ? index : nil
    }

    func role(of user: UserID) -> ChatRole? {
        memberIndex(of: user).map { members[$0].role }
    }

    /// A server key that manages all chats counts as the owner. Direct chats have no owner, so
    /// there it counts as a member.
    func role(of actor: ChatActor) -> ChatRole? {
        guard actor.isKey else { return role(of: actor.user) }
        return kind == .group ? .owner : .member
    }

    /// Nil for a direct chat, and for a group chat without an owner, such as one that a server key
    /// has created.
    var owner: UserID? { members.first { $0.role == .owner }?.user }

    /// The other member of a direct chat; nil for a group chat.
    func peer(of user: UserID) -> UserID? {
        kind == .direct ? members.first { $0.user != user }?.user : nil
    }

    mutating func setMarks(_ marks: MemberMarks, at index: Int) { members[index].marks = marks }

    /// Whether `users`, which must be sorted, are the members.
    func hasExactly(_ users: [UserID]) -> Bool {
        members.count == users.count && zip(members, users).allSatisfy { $0.user == $1 }
    }

    /// Adds a user who is not a member yet, and ends the user's ban or silence. The chat's next
    /// change must be this join, because the member records that version.
    mutating func addMember(_ user: UserID, role: ChatRole) {
        if storedExtras != nil {
            extras.bans[user] = nil
            extras.silences[user] = nil
        }
        let next = version + 1
        let member = Member(user: user, role: role, joinVersion: next, roleVersion: next)
        members.insert(member, at: memberLowerBound(of: user))
    }

    mutating func removeMember(at index: Int) { members.remove(at: index) }

    /// Changes a role. Becoming admin or owner ends a silence. The chat's next change must be the
    /// one for this role, because the member records that version.
    mutating func setRole(_ role: ChatRole, at index: Int) {
        if role != .member, storedExtras != nil { extras.silences[members[index].user] = nil }
        members[index].role = role
        members[index].roleVersion = version + 1
    }

    /// Ends the invites of a user who is banned, removed or demoted.
    mutating func endInvites(of user: UserID) {
        guard storedExtras != nil else { return }
        extras.endInvites(of: user)
    }

    /// The member who becomes owner when the owner has left. `standing` rates how well a member can
    /// act as owner, and only the members with the highest rating are candidates. Among them it is
    /// the admin who joined first or, without admins, the member who joined first.
    ///
    /// - Parameters:
    ///   - adminsOnly: true for a channel, which only an admin inherits. Without an admin, the
    ///     result is then nil.
    ///   - standing: at most 0. It reads the member's account, so it is called only for members
    ///     who could still win.
    func successorIndex(adminsOnly: Bool, by standing: (Member) -> Int) -> Int? {
        let candidates: [Int] = members.indices.filter { !adminsOnly || members[$0].role == .admin }
        guard var best = candidates.min(by: { isSenior($0, to: $1) }) else { return nil }
        var highest: Int = standing(members[best])
        for index in candidates where highest < 0 || isSenior(index, to: best) {
            let rating: Int = standing(members[index])
            if rating > highest || (rating == highest && isSenior(index, to: best)) {
                (best, highest) = (index, rating)
            }
        }
        return best
    }

    /// Whether the member at `index` has a higher role, or the same role and has joined earlier.
    private func isSenior(_ index: Int, to other: Int) -> Bool {
        let (one, another): (Member, Member) = (members[index], members[other])
        guard one.role == another.role else { return one.role.rawValue > another.role.rawValue }
        return one.joinVersion < another.joinVersion
    }

    var chatMembers: [ChatMember] {
        members.map { ChatMember(user: $0.user, role: $0.role) }
    }

    private func memberLowerBound(of user: UserID) -> Int {
        members.indices.lowerBound { members[$0].user < user }
    }
}

extension ChatRecord {
    /// In a snapshot, this tag and the extras come before a chat that has extras. Other chats begin
    /// with a boolean, as in format 1.
    private static let extrasTag: UInt8 = 64
    /// In a snapshot, this tag comes before a deleted chat.
    private static let deletedTag: UInt8 = 180

    func encode(into writer: inout ByteWriter) {
        if isDeleted { writer.write(tag: Self.deletedTag) }
        storedExtras?.read { writer.write(tag: Self.extrasTag, $0) }
        writer.writeFlag(kind)
        writer.writeFlag(history)
        writer.write(title, UInt32(members.count))
        for member in members {
            writer.write(member.user, member.role, member.joinVersion, member.roleVersion)
        }
        writer.write(delivered, UInt32(pending.count))
        for change in pending {
            writer.write(change.actor)
            writer.write(importTime: change.importTime)
            writer.writeStored(change.action)
        }
    }

    init(from reader: inout ByteReader, chat: ChatID) throws(DecodeFailure) {
        var (ahead, stored): (ByteReader, Boxed<GroupExtras>?) = (reader, nil)
        let isDeleted = try ahead.read(UInt8.self) == Self.deletedTag
        if isDeleted { reader = ahead } else { ahead = reader }
        if try ahead.read(UInt8.self) == Self.extrasTag {
            stored = Boxed(try GroupExtras(from: &ahead))
            reader = ahead
        }
        self.init(
            chat: chat, kind: try reader.readKindFlag(), history: try reader.readHistoryFlag(),
            title: try reader.readCountedText())
        (storedExtras, self.isDeleted) = (stored, isDeleted)
        let membersCount = try reader.read(UInt32.self)
        members.reserveCapacity(min(Int(membersCount), 1_024))
        for _ in 0..<membersCount {
            let member = Member(
                user: try reader.read(), role: try reader.read(), joinVersion: try reader.read(),
                roleVersion: try reader.read())
            try reader.expect(
                members.last.map { $0.user < member.user } ?? true, "members of \(chat)")
            members.append(member)
        }
        delivered = try reader.readList()
        let pendingCount = try reader.read(UInt32.self)
        for _ in 0..<pendingCount {
            pending.append(
                PendingChange(
                    actor: try reader.read(), importTime: try reader.readImportTime(),
                    action: try reader.readStoredAction()))
        }
        try reader.expect(version > 0, "versions of \(chat)")
        let versions = 1...version
        for member in members {
            try reader.expect(
                versions.contains(member.joinVersion) && versions.contains(member.roleVersion),
                "versions of \(member.user) in \(chat)")
        }
    }
}

extension ChatRecord {
    /// The rules of `MembershipMachine.checkInvariants` for each member.
    func checkInvariantsOfMembers() {
        for member in members {
            invariant(
                0 < member.joinVersion && member.joinVersion <= member.roleVersion
                    && member.roleVersion <= version,
                "\(member) in version \(version) of \(chat)")
            invariant(extras.bans[member.user] == nil, "\(member.user) is banned from \(chat)")
            invariant(
                member.role == .member || extras.silences[member.user] == nil,
                "\(member.user) is silenced in \(chat) as \(member.role)")
        }
    }
}
