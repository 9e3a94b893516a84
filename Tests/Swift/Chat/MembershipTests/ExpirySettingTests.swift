import Base
import ChatTypes
import MembershipWire
import Testing

@Suite("Who sets the expiry of a chat")
struct ExpirySettingTests {
    @Test("either member of a direct chat does, unless he is blocked", arguments: [1, 4])
    func directChat(groupsCount: Int) throws {
        var cluster = SplitRegistry()
        let users = try cluster.register(0..<3)
        try cluster.decide(.createDirect(actor: users[0], other: users[1]))
        for place in [0, 1, 0].prefix(groupsCount - 1) { try cluster.split(place) }
        func set(_ seconds: UInt32, title: String? = nil, by user: Int) throws -> MembershipReply {
            let edit = GroupEdit(title: title, settings: GroupSettings(expireSeconds: seconds))
            let command = GroupCommand(.edit(edit), in: ChatID(1), by: users[user])
            return try cluster.decide(.group(command))
        }
        func version(_ reply: MembershipReply) -> UInt64? {
            if case .settled(_, let version, _, _) = reply { version } else { nil }
        }
        #expect(try version(set(60, by: 0)) == 2)
        for place in cluster.groups.indices { try cluster.restart(place) }
        #expect(try version(set(60, by: 1)) == 2)
        #expect(try version(set(0, by: 1)) == 3)
        #expect(try set(60, by: 2) == .refused(.notFound))
        #expect(try set(60, title: "Ours", by: 0) == .refused(.notAllowed))
        #expect(try set(.max, by: 0) == .refused(.invalidField("expire_s")))
        try cluster.decide(.account(AccountCommand(users[1], .block(users[0]))))
        #expect(try set(60, by: 0) == .refused(.notAllowed))
        #expect(try version(set(60, by: 1)) == 5)
    }

    @Test("since format 4, a user who has blocked the other sets no expiry", arguments: [1, 4])
    func blocker(groupsCount: Int) throws {
        var cluster = SplitRegistry()
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: .fourth)
        let users = try cluster.register(0..<2)
        try cluster.decide(.createDirect(actor: users[0], other: users[1]))
        for place in [0, 1, 0].prefix(groupsCount - 1) { try cluster.split(place) }
        let edit = GroupEdit(settings: GroupSettings(expireSeconds: 4))
        let set = MembershipCommand.group(GroupCommand(.edit(edit), in: ChatID(1), by: users[1]))
        try cluster.decide(.account(AccountCommand(users[1], .block(users[0]))))
        #expect(try cluster.decide(set) == .refused(.notAllowed))
        try cluster.decide(.account(AccountCommand(users[1], .unblock(users[0]))))
        #expect(try cluster.decide(set) != .refused(.notAllowed))
    }

    @Test("in a group, a member does not")
    func group() throws {
        var registry = try Registry.upgraded(users: 2)
        _ = try registry.group(by: 1, [2])
        let edit = GroupEdit(settings: GroupSettings(expireSeconds: 60))
        let command = GroupCommand(.edit(edit), in: ChatID(1), by: UserID(2))
        #expect(try registry.apply(.group(command)) == .refused(.notAllowed))
    }
}
