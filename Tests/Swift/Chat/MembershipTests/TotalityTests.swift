import Base
import ChatTypes
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("Any bytes")
struct TotalityTests {
    @Test("lead to a reply or an answer", arguments: Array<UInt64>(1...20))
    func commands(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        var registry = Registry()
        for _ in 0..<300 {
            if values.random.chance(0.05) {
                registry.now = [0, .max, .min][values.random.below(3)]
            }
            let command = values.command().encoded()
            for bytes in [command, values.damaged(command), values.bytes()] {
                _ = try MembershipReply(decoding: registry.apply(bytes: bytes))
            }
            let query = values.query().encoded()
            for bytes in [query, values.damaged(query), values.bytes()] {
                _ = try MembershipAnswer(decoding: registry.machine.answer(bytes))
            }
        }
        #expect(try registry.restored().machine.digest == registry.machine.digest)
    }

    @Test("of format 4 lead to a reply at any time", arguments: Workload.seeds(1...20))
    func access(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        var registry = try Registry.upgraded(users: 1)
        for number in 2...6 {
            _ = try registry.apply(
                .register(name: "user\(number)", displayName: "", email: "", hash: "x"))
        }
        for _ in 0..<600 {
            if values.random.chance(0.05) {
                registry.now = [0, .max, .min, Registry().now][values.random.below(4)]
            }
            let command = MembershipCommand.access(values.accessCall())
            #expect(try MembershipCommand(decoding: command.encoded()) == command)
            for bytes in [command.encoded(), values.damaged(command.encoded())] {
                _ = try MembershipReply(decoding: registry.apply(bytes: bytes))
            }
        }
        registry.machine.checkInvariants()
        #expect(try registry.restored().machine.digest == registry.machine.digest)
    }

    @Test("that are no command or query are refused as undecodable")
    func undecodable() throws {
        var registry = Registry()
        #expect(
            try MembershipReply(decoding: registry.apply(bytes: [99])) == .refused(.undecodable))
        #expect(
            try MembershipAnswer(decoding: registry.machine.answer([])) == .refused(.undecodable))
    }

    static func full() throws -> Registry {
        var registry = try Registry(users: 4)
        _ = try registry.direct(1, 2)
        _ = try registry.group(by: 1, [2, 3], key: "k")
        _ = try registry.apply(.openDevice(user: UserID(2), device: nil, label: "phone"))
        try registry.deliverAll()
        _ = try registry.set(4, .admin, by: 1, in: 2)
        _ = try registry.remove(3, by: 3, in: 2)
        return registry
    }

    /// With everything that format 2 added.
    static func extended() throws -> Registry {
        var registry = try full()
        let client = ClientDescription(name: "Harbor", version: "2")
        let use = RefreshUse(
            device: DeviceID(1), generation: 0, logIn: 9, serial: 0,
            issued: WallTime(milliseconds: registry.now))
        var settings = ChatSettingsChange()
        settings.isPinned = true
        let status = UserStatus(emoji: "x", text: "away", until: nil)
        let changes: [AccountCommand.Change] = [
            .describeDevice(DeviceID(1), client), .refresh(use),
            .setPush(DeviceID(1), PushTarget(provider: "apns", token: "7")),
            .editProfile(ProfileChange(about: "me", status: status)), .requestFriend(UserID(3)),
            .block(UserID(1)), .setChat(ChatID(1), settings),
            .setData(key: "k", value: "1", version: nil), .logIn(nil, PasswordMark("$y$hash")),
            .removeDevice(DeviceID(2)),
        ]
        let invite = Invite(secret: InviteSecret(high: 7, low: 1), terms: InviteTerms(uses: 2))
        _ = try registry.group(.createInvite(invite, key: "k"), by: 1, in: 2)
        _ = try registry.group(.ban(UserID(3)), by: 1, in: 2)
        for change in changes {
            if case .refused(let refusal) = try registry.change(2, change) {
                Issue.record("\(change): \(refusal)")
            }
        }
        return registry
    }

    static func restore(_ bytes: Bytes) -> MembershipMachine? {
        let result = Result {
            try MembershipMachine(
                group: ReplicaGroupID(2), restoring: bytes)
        }
        switch result {
        case .success(let machine): return machine
        case .failure: return nil
        }
    }

    @Test(
        "are restored or refused, and a restored machine continues",
        arguments: Array<UInt64>(1...20))
    func snapshots(seed: UInt64) throws {
        var values = RandomValues(seed: seed)
        let bytes = try (seed % 2 == 0 ? Self.full() : Self.extended()).machine.snapshot.encode()
        for _ in 0..<150 {
            let damaged = values.damaged(bytes)
            guard let machine = Self.restore(damaged) else { continue }
            #expect(machine.snapshot.encode() == damaged)
            var registry = Registry()
            registry.machine = machine
            for _ in 0..<40 {
                _ = try registry.apply(values.command())
                _ = try registry.ask(values.query())
            }
        }
    }

    @Test("that are a shortened snapshot are refused", arguments: [false, true])
    func cutSnapshots(isExtended: Bool) throws {
        let registry = try isExtended ? Self.extended() : Self.full()
        let bytes = registry.machine.snapshot.encode()
        #expect(Self.restore(bytes) != nil)
        for count in 0..<bytes.count {
            #expect(Self.restore(bytes.slice(0..<count)) == nil)
        }
        #expect(Self.restore(Bytes(bytes.array + [0])) == nil)
    }
}
