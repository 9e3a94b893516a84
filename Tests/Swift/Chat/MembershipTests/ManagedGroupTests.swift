import Base
import ChatTypes
import Membership
import MembershipWire
import TestSupport
import Testing

/// User 4 is the bot of a key with the right `chats`.
@Suite("Groups that a key manages")
struct ManagedGroupTests {
    private static let bot = UserID(4)
    private static let secret = InviteSecret(high: 1, low: 2)
    private var registry: Registry

    init() throws {
        registry = try Registry.upgraded(users: 3)
        _ = try registry.apply(
            .app(.createKey(name: "shop", hash: SHA256.hash([1]), rights: [.members, .chats])))
    }

    @discardableResult
    private mutating func create(_ members: [UInt64], reuses: Bool = false) throws
        -> MembershipReply
    {
        var group = CreateGroup(
            actor: Self.bot, title: "", members: members.map { UserID($0) }, reuses: reuses)
        group.isByKey = true
        return try registry.apply(.createGroup(group))
    }

    /// Returns the members afterwards, once a snapshot has restored them.
    @discardableResult
    private mutating func change(_ change: GroupCommand.Change, refusal: MembershipRefusal? = nil)
        throws -> String
    {
        var command = GroupCommand(change, in: ChatID(1), by: Self.bot)
        command.isByKey = true
        let reply = try registry.apply(.group(command))
        let found: MembershipRefusal? = if case .refused(let why) = reply { why } else { nil }
        #expect(found == refusal)
        registry.machine.checkInvariants()
        return try registry.restored().roster()
    }

    @Test("have no owner until the key names one, and no heir without an owner")
    mutating func owners() throws {
        try create([1, 2, 3])
        #expect(try registry.roster() == "1m 2m 3m" && registry.chats(of: 4) == [])
        #expect(try change(.setMember(UserID(1), role: .admin)) == "1a 2m 3m")
        _ = try registry.remove(3, by: 3)
        #expect(try registry.set(2, .admin, by: 1) == .refused(.notAllowed))
        #expect(try change(.setMember(UserID(2), role: .owner)) == "1a 2o")
        #expect(try change(.setMember(UserID(1), role: .owner)) == "1o 2a")
        #expect(try change(.setMember(UserID(1), role: .member)) == "1m 2a")
    }

    @Test("get an heir when the key removes or bans the owner", arguments: [false, true])
    mutating func heirs(bans: Bool) throws {
        _ = try registry.group(by: 1, [2, 3])
        #expect(try change(bans ? .ban(UserID(1)) : .removeMember(UserID(1))) == "2o 3m")
    }

    @Test("can be used again after all have left")
    mutating func afterAllLeft() throws {
        _ = try registry.group(by: 1, [])
        _ = try registry.remove(1, by: 1)
        #expect(try change(.setMember(UserID(1), role: nil)) == "1m")
    }

    @Test("may begin empty, and then take users by the key's invite")
    mutating func invites() throws {
        #expect(try create([], reuses: true) == .refused(.invalidField("reuse")))
        try create([])
        try change(.createInvite(Invite(secret: Self.secret, terms: InviteTerms()), key: ""))
        let join = GroupCommand(.join(Self.secret), in: ChatID(1), by: UserID(2))
        _ = try registry.apply(.group(join))
        #expect(try change(.setMember(UserID(2), role: .admin)) == "2a")
        _ = try registry.apply(.group(GroupCommand(.ban(Self.bot), in: ChatID(1), by: UserID(2))))
        _ = try registry.apply(
            .group(GroupCommand(.join(Self.secret), in: ChatID(1), by: UserID(3))))
        #expect(try registry.roster() == "2a 3m")
    }

    @Test("take users who have blocked the bot")
    mutating func blocks() throws {
        for user: UInt64 in [1, 2] { _ = try registry.change(user, .block(Self.bot)) }
        try create([1])
        #expect(try change(.setMember(UserID(2), role: nil)) == "1m 2m")
    }

    @Test(
        "let an admin remove and ban an offender of any standing",
        arguments: [AccountCommand.Change.setDisabled(true), .block(UserID(1)), .delete, .erase])
    mutating func offenders(standing: AccountCommand.Change) throws {
        _ = try registry.group(by: 1, [2, 3])
        _ = try registry.change(2, standing)
        _ = try registry.apply(.group(GroupCommand(.ban(UserID(2)), in: ChatID(1), by: UserID(1))))
        #expect(try registry.roster() == "1o 3m")
        var bans = UserTimes()
        bans[UserID(2)] = WallTime(milliseconds: registry.now)
        #expect(try registry.ask(.privacy(.bansForKey(of: ChatID(1)))) == .bans(bans))
    }

    @Test("change only by the key while they are frozen, except that members leave")
    mutating func frozen() throws {
        _ = try registry.group(by: 1, [2])
        try change(.createInvite(Invite(secret: Self.secret, terms: InviteTerms()), key: ""))
        try change(.edit(GroupEdit(settings: GroupSettings(isFrozen: true))))
        let (ben, cleo) = (UserID(2), UserID(3))
        let changes: [GroupCommand.Change] = [
            .setMember(cleo, role: nil), .setMember(ben, role: .admin), .removeMember(ben),
            .ban(ben), .silence(ben, until: WallTime(milliseconds: .max), role: nil),
            .edit(GroupEdit(title: "Pay me")),
            .edit(GroupEdit(settings: GroupSettings(expireSeconds: 1))),
        ]
        for one in changes { #expect(try registry.group(one, by: 1) == .refused(.frozen)) }
        #expect(try registry.remove(2, by: 1) == .refused(.frozen))
        #expect(try registry.group(.join(Self.secret), by: 3) == .refused(.frozen))
        #expect(try registry.group(.edit(GroupEdit(title: "Rooks")), by: 1) != .refused(.frozen))
        _ = try registry.remove(2, by: 2)
        #expect(try change(.setMember(cleo, role: nil)) == "1o 3m")
        _ = try registry.group(.edit(GroupEdit(settings: GroupSettings(isFrozen: false))), by: 1)
        _ = try registry.remove(3, by: 1)
        #expect(try registry.roster() == "1o")
    }

    @Test(
        "can have one bot in more chats than a person, from format 8 on", .needsOptimizer,
        arguments: [ClusterFormat.seventh, .eighth])
    mutating func manyChats(format: ClusterFormat) throws {
        registry.rules.version = MachineRules.newestVersion(in: format)
        for _ in 0..<MembershipBounds.chatsMaximum { try create([1, 4]) }
        #expect(try create([1]) == .refused(.limitReached))
        let isRefused: Bool = try create([2, 4]) == .refused(.limitReached)
        #expect(isRefused == (format == .seventh))
    }

    @Test("do not include direct chats")
    mutating func directChats() throws {
        _ = try registry.direct(1, 2)
        let changes: [GroupCommand.Change] = [
            .setMember(UserID(3), role: nil), .removeMember(UserID(1)), .ban(UserID(1)),
            .edit(GroupEdit(title: "Ours", settings: GroupSettings())),
        ]
        for one in changes { #expect(try change(one, refusal: .notAllowed) == "1m 2m") }
    }

    @Test("show their bot to users who find nobody else, but not in the directory")
    func profiles() throws {
        let viewer = Viewer(UserID(1), needsSharedChat: true)
        let query = PrivacyQuery.profiles(.profiles([UserID(2), Self.bot]), for: viewer)
        #expect(try registry.ask(.privacy(query)) == registry.ask(.profiles([Self.bot])))
        let search = PrivacyQuery.directoryByWords("shop", position: 0, for: viewer)
        #expect(try registry.ask(.privacy(search)) == .directory([], next: nil))
    }
}

extension RandomValues {
    /// A call as a key with the right `chats` would make it, if it is about a group.
    mutating func keyCall() -> MembershipCommand {
        var command: GroupCommand
        switch call() {
        case .createGroup(var group), .privacy(.createGroup(var group)):
            group.isByKey = true
            return flag() ? .createGroup(group) : .app(.createGroup(group, external: external()))
        case .setMember(_, let chat, let member, let role):
            command = GroupCommand(.setMember(member, role: role), in: chat, by: user())
        case .removeMember(_, let chat, let member):
            command = GroupCommand(.removeMember(member), in: chat, by: user())
        case .group(let given): command = given
        case let other: return other
        }
        command.isByKey = true
        return .group(command)
    }
}
