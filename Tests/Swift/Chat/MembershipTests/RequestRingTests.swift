import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

@Suite("Which requests ring")
struct RequestRingTests {
    private static func registry() throws -> Registry {
        var registry = try Registry.upgraded(users: 3)
        registry.rules.version = MachineRules.newestVersion(in: .fourth)
        registry.machine.follow(registry.rules)
        return registry
    }

    @Test("a sender's further requests are silent for a day, also after he has removed her")
    func furtherRequests() throws {
        var registry = try Self.registry()
        try registry.askGroup(by: 1, [2])
        #expect(try registry.request(to: 2)?.isSilent == false)
        _ = try registry.apply(.removeMember(actor: UserID(1), chat: ChatID(1), user: UserID(2)))
        registry.machine = try MembershipMachine(
            group: registry.machine.group, restoring: registry.machine.snapshot.encode())
        registry.machine.follow(registry.rules)
        try registry.askToJoin(2, by: 1)
        registry.now += Registry.dayMilliseconds / 2
        try registry.askGroup(by: 1, [2])
        try registry.askDirect(3, 2)
        registry.now += Registry.dayMilliseconds / 2
        try registry.askGroup(by: 1, [2])
        let silent = try (1...4).map { try registry.request(to: 2, in: $0)?.isSilent }
        #expect(silent == [true, true, false, false])
    }

    @Test("a direct chat rings also after a group of its sender, but a group after it does not")
    func directChat() throws {
        var registry = try Self.registry()
        try registry.askGroup(by: 1, [2])
        try registry.askDirect(1, 2)
        try registry.askDirect(3, 2)
        try registry.askGroup(by: 3, [2])
        let silent = try (1...4).map { try registry.request(to: 2, in: $0)?.isSilent }
        #expect(silent == [false, false, false, true])
    }

    @Test("before format 4 no request is silent")
    func earlierFormat() throws {
        var registry = try Registry.upgraded(users: 2)
        for _ in 1...2 { try registry.askGroup(by: 1, [2]) }
        #expect(try registry.request(to: 2, in: 2) == ChatRequest(from: UserID(1)))
    }

    @Test("only the last 200 senders are remembered")
    func bound() {
        var privacy = UserPrivacy()
        func isSilent(_ sender: UInt64, at time: Int64) -> Bool {
            privacy.takeRequest(from: UserID(sender), at: WallTime(milliseconds: time)).isSilent
        }
        for sender in 1...201 { _ = isSilent(UInt64(sender), at: Int64(sender)) }
        #expect([isSilent(2, at: 300), isSilent(1, at: 300)] == [true, false])
    }
}
