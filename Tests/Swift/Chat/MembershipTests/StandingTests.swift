import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("A change of standing")
struct StandingTests {
    private let owner = UserID(1)
    private let admin = UserID(2)
    private let chat = ChatID(1)
    private let secret = InviteSecret(high: 1, low: 2)

    private func group(_ change: GroupCommand.Change, by user: UserID) -> MembershipCommand {
        .group(GroupCommand(change, in: chat, by: user))
    }

    enum Fate: CaseIterable { case banned, removed, demoted, left, bannedAfterLeaving, promoted }

    @Test("ends the invites of format 3", arguments: Fate.allCases, [false, true])
    func invites(fate: Fate, isOld: Bool) throws {
        var registry = try Registry(users: 3)
        _ = try registry.group(by: 1, [2])
        _ = try registry.set(2, .admin, by: 1)
        if !isOld { registry.upgrade() }
        let invite = Invite(secret: secret, terms: InviteTerms())
        _ = try registry.apply(group(.createInvite(invite, key: ""), by: admin))
        if isOld { registry.upgrade() }
        registry = try registry.restored()
        switch fate {
        case .banned: _ = try registry.apply(group(.ban(admin), by: owner))
        case .removed: _ = try registry.remove(2, by: 1)
        case .demoted: _ = try registry.set(2, .member, by: 1)
        case .promoted: _ = try registry.set(2, .owner, by: 1)
        case .left, .bannedAfterLeaving: _ = try registry.remove(2, by: 2)
        }
        if fate == .bannedAfterLeaving { _ = try registry.apply(group(.ban(admin), by: owner)) }
        let isRefused =
            try registry.apply(group(.join(secret), by: UserID(3))) == .refused(.notFound)
        #expect(isRefused == (!isOld && fate != .left && fate != .promoted))
    }

    @Test("an heir is a person in good standing, as long as there is one")
    func heirs() throws {
        var registry = try Registry.upgraded(users: 4)
        _ = try registry.apply(
            .app(.createKey(name: "bot", hash: SHA256.hash([1]), rights: [.read])))
        _ = try registry.group(by: 1, [2, 3, 5])
        _ = try registry.set(4, by: 1)
        for user: UInt64 in [2, 5] { _ = try registry.set(user, .admin, by: 1) }
        _ = try registry.change(2, .setDisabled(true))
        let end = WallTime(milliseconds: registry.now + 1_000)
        _ = try registry.apply(group(.silence(UserID(3), until: end, role: nil), by: owner))
        var owners: [UInt64] = [1]
        for _ in 0..<4 {
            let last = try #require(owners.last)
            _ = try registry.remove(last, by: last)
            owners += try registry.members().filter { $0.role == .owner }.map(\.user.rawValue)
        }
        #expect(owners == [1, 4, 3, 5, 2])
    }

    @Test(
        "nobody writes to a deleted account, also if format 2 deleted it", arguments: [false, true])
    func deletion(isOld: Bool) throws {
        var registry = try Registry(users: 3)
        _ = try registry.direct(1, 2)
        _ = try registry.direct(3, 1)
        if !isOld { registry.upgrade() }
        _ = try registry.change(1, .delete)
        if isOld {
            #expect(try registry.deliverRights().isEmpty)
            registry.upgrade()
        }
        _ = try registry.register("late")
        #expect(
            try registry.deliverRights() == [.mayWrite(admin, false), .mayWrite(UserID(3), false)])
        registry = try registry.restored()
        _ = try registry.change(1, .erase)
        #expect(registry.announced.isEmpty)
    }

    @Test("admins list and lift bans")
    func bans() throws {
        var registry = try Registry.upgraded(users: 3)
        _ = try registry.group(by: 1, [2, 3])
        _ = try registry.apply(group(.ban(UserID(3)), by: owner))
        var bans = UserTimes()
        bans[UserID(3)] = WallTime(milliseconds: registry.now)
        #expect(try registry.ask(.privacy(.bans(of: chat, for: owner))) == .bans(bans))
        #expect(try registry.ask(.privacy(.bans(of: chat, for: admin))) == .refused(.notAllowed))
        #expect(try registry.apply(group(.unban(UserID(3)), by: admin)) == .refused(.notAllowed))
        #expect(try registry.apply(group(.unban(UserID(3)), by: owner)) == .recorded)
        #expect(try registry.ask(.privacy(.bans(of: chat, for: owner))) == .bans(UserTimes()))
    }
}
