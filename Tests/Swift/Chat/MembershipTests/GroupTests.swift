import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

extension Registry {
    mutating func group(
        _ change: GroupCommand.Change, by actor: UInt64, in chat: UInt64 = 1
    ) throws -> MembershipReply {
        try apply(.group(GroupCommand(change, in: ChatID(chat), by: UserID(actor))))
    }

    mutating func silence(
        _ user: UInt64, until end: Int64, role: ChatRole? = nil, by actor: UInt64
    ) throws -> MembershipReply {
        try group(.silence(UserID(user), until: WallTime(milliseconds: end), role: role), by: actor)
    }

    /// Delivers all changes, and returns what they were.
    mutating func deliveredActions() throws -> [MembershipChange.Action] {
        var actions: [MembershipChange.Action] = []
        while !announced.isEmpty {
            let change = announced.removeFirst()
            actions.append(change.action)
            _ = try deliver(version: change.version, seq: change.version * 10)
        }
        return actions
    }
}

/// Each test begins with owner 1, admin 2, members 3 and 4, and outsiders 5 and 6, at version 2.
@Suite("Settings, silences and bans of a group")
struct GroupTests {
    @Test("admins change the title and the settings, and only new values make a change")
    func edits() throws {
        var registry = try MemberTests.group()
        let settings = GroupSettings(avatar: "a-1", about: "", posting: .all, slowSeconds: 30)
        let edit = GroupCommand.Change.edit(GroupEdit(title: "Crows", settings: settings))
        #expect(try registry.group(edit, by: 3) == .refused(.notAllowed))
        #expect(try registry.group(edit, by: 5) == .refused(.notFound))
        #expect(try registry.group(edit, by: 2) == pending(1, 4))
        #expect(
            try registry.deliveredActions() == [
                .title("Crows"), .settings(GroupSettings(avatar: "a-1", slowSeconds: 30)),
            ])
        registry = try registry.restored()
        #expect(try registry.group(edit, by: 1) == settled(1, 4, at: 40))
        let cleared = GroupSettings(avatar: "", slowSeconds: 0)
        _ = try registry.group(.edit(GroupEdit(title: "", settings: cleared)), by: 1)
        #expect(try registry.deliveredActions() == [.title(""), .settings(cleared)])
    }

    @Test("a value out of bounds names its field and changes nothing")
    func bounds() throws {
        var registry = try MemberTests.group()
        let long = String(repeating: "x", count: 1_025)
        let edits = [
            ("title", GroupEdit(title: long)),
            ("about", GroupEdit(title: "t", settings: GroupSettings(about: long))),
            ("avatar", GroupEdit(settings: GroupSettings(avatar: String(long.prefix(65))))),
            ("avatar", GroupEdit(settings: GroupSettings(avatar: "../a"))),
            ("slow_s", GroupEdit(settings: GroupSettings(slowSeconds: 86_401))),
        ]
        for (field, edit) in edits {
            #expect(try registry.group(.edit(edit), by: 1) == .refused(.invalidField(field)))
            #expect(registry.effects == [])
        }
    }

    @Test("a direct chat has none of these")
    func direct() throws {
        var registry = try Registry(users: 2)
        _ = try registry.direct(1, 2)
        let invite = Invite(secret: InviteSecret(high: 1, low: 1), terms: InviteTerms())
        let changes: [GroupCommand.Change] = [
            .edit(GroupEdit(title: "t")), .ban(UserID(2)), .createInvite(invite, key: ""),
            .silence(UserID(2), until: WallTime(milliseconds: .max), role: nil),
        ]
        for change in changes {
            #expect(try registry.group(change, by: 1) == .refused(.notAllowed))
        }
        #expect(try registry.group(.join(invite.secret), by: 1) == .refused(.notFound))
    }

    @Test("a repeated creation finds its group after the title has changed")
    func repeatedCreation() throws {
        var registry = try Registry(users: 2)
        _ = try registry.group(by: 1, [2], key: "k")
        _ = try registry.group(.edit(GroupEdit(title: "Crows")), by: 1)
        registry = try registry.restored()
        #expect(try registry.group(by: 1, [2], key: "k") == pending(1, 1, isNew: true))
    }

    @Test("admins silence ordinary members only")
    func silences() throws {
        var registry = try MemberTests.group()
        for (user, actor): (UInt64, UInt64) in [(4, 3), (1, 2), (2, 2), (2, 1), (1, 1)] {
            #expect(try registry.silence(user, until: .max, by: actor) == .refused(.notAllowed))
        }
        #expect(try registry.silence(1, until: .max, role: .member, by: 2) == .refused(.notAllowed))
        #expect(try registry.silence(5, until: .max, by: 1) == .refused(.notMember))
        #expect(try registry.silence(3, until: .max, by: 2) == pending(1, 3))
        #expect(try registry.silence(3, until: .max, by: 1) == pending(1, 3))
        #expect(try registry.silence(3, until: 0, by: 3) == .refused(.notAllowed))
        #expect(try registry.silence(3, until: 0, by: 2) == pending(1, 4))
        #expect(try registry.silence(2, until: .max, role: .member, by: 1) == pending(1, 6))
        let forever = WallTime(milliseconds: .max)
        #expect(
            try registry.deliveredActions() == [
                .silence(UserID(3), until: forever),
                .silence(UserID(3), until: WallTime(milliseconds: 0)), .role(UserID(2), .member),
                .silence(UserID(2), until: forever),
            ])
    }

    @Test("a higher role ends a silence")
    func promotion() throws {
        var registry = try MemberTests.group()
        _ = try registry.silence(3, until: .max, by: 1)
        _ = try registry.set(3, .admin, by: 1)
        #expect(try registry.silence(3, until: 0, by: 1) == pending(1, 4))
        #expect(try registry.roster() == "1o 2a 3a 4m")
    }

    @Test("a ban needs the right to remove the user")
    func bans() throws {
        var registry = try MemberTests.group()
        for (user, actor): (UInt64, UInt64) in [(4, 3), (5, 3), (1, 2), (2, 2), (1, 1)] {
            #expect(try registry.group(.ban(UserID(user)), by: actor) == .refused(.notAllowed))
        }
        #expect(try registry.group(.ban(UserID(9)), by: 1) == .refused(.notFound))
        #expect(try registry.group(.ban(UserID(3)), by: 2) == pending(1, 3))
        #expect(try registry.group(.ban(UserID(3)), by: 2) == pending(1, 3))
        #expect(try registry.chats(of: 3) == [])
        #expect(try registry.deliveredActions() == [.ban(UserID(3))])
        #expect(registry.effects == [.updated(UserID(3), .left(ChatID(1)))])
        #expect(try registry.group(.ban(UserID(2)), by: 1) == pending(1, 4))
        #expect(try registry.roster() == "1o 4m")
    }

    @Test("commands of format 1 leave a snapshot in format 1")
    func firstFormat() throws {
        var registry = try MemberTests.group()
        _ = try registry.set(5, by: 1)
        _ = try registry.remove(1, by: 1)
        let before = registry.machine.snapshot.encode()
        #expect(before[0] == 1)
        _ = try registry.group(.ban(UserID(6)), by: 2)
        #expect(registry.machine.snapshot.encode()[0] > 1)
    }
}
