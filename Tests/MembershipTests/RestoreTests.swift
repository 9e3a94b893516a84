import Base
import Membership
import Testing

extension Registry {
    /// As a node finds the state after a restore at this time.
    fileprivate func restored(at milliseconds: Int64) throws -> Registry {
        var next = self
        next.index =
            next.machine.resume(after: LogIndex(index), at: WallTime(milliseconds: milliseconds))
            .rawValue
        try next.reopen()
        return next
    }

    fileprivate mutating func reopen() throws {
        let digest = machine.digest
        machine = try MembershipMachine(group: machine.group, restoring: machine.snapshot.encode())
        #expect(machine.digest == digest)
    }

    fileprivate func knows(_ user: UInt64) -> Bool {
        machine.answer(.user(UserID(user))) != .refused(.notFound)
    }

    fileprivate func updates(since index: UInt64) -> UserUpdateList? {
        let answer = machine.answer(.updates(of: UserID(1), since: LogIndex(index)))
        if case .updates(let list) = answer { return list } else { return nil }
    }
}

@Suite("The membership group after a restore")
struct RestoreTests {
    private static let first: Int64 = 1_800_000_000_000
    private static let id = UInt64(first) - 1_577_836_800_000

    @Test("ids jump, the skipped ones name nobody, and all others survive further restores")
    func ids() throws {
        var backup = try Registry(users: 2)
        _ = try backup.direct(1, 2)
        var once = try backup.restored(at: Self.first)
        #expect(try once.register("cleo") == .registered(UserID(Self.id)))
        #expect(try once.register("dan") == .registered(UserID(Self.id + 1)))
        let created = MembershipReply.pending(chat: ChatID(Self.id), version: 1, isNew: true)
        #expect(try once.direct(1, Self.id) == created)
        let opened = try once.apply(.openDevice(user: UserID(1), device: nil, label: ""))
        #expect(opened == .deviceOpened(DeviceID(Self.id + 1)))

        var twice = try once.restored(at: Self.first + 5_000_000)
        #expect(try twice.register("eve") == .registered(UserID(Self.id + 5_000_000)))
        try twice.reopen()
        for user in [1, 2, Self.id, Self.id + 1, Self.id + 5_000_000] { #expect(twice.knows(user)) }
        for user in [0, 3, Self.id - 1, Self.id + 2, Self.id + 5_000_001, .max] {
            #expect(!twice.knows(user))
        }
        #expect(
            try twice.direct(Self.id, 1)
                == .pending(chat: ChatID(Self.id), version: 1, isNew: false)
        )
    }

    @Test("the same backup gives other ids later, and a wrong clock still skips a million")
    func clocks() throws {
        let backup = try Registry(users: 2)
        var later = try backup.restored(at: Self.first + 60_000)
        #expect(try later.register("cleo") == .registered(UserID(Self.id + 60_000)))
        var wrong = try backup.restored(at: -1).restored(at: 0)
        #expect(try wrong.register("cleo") == .registered(UserID(2_000_003)))
    }

    @Test("cursors from before and after the backup are outdated, new ones are not")
    func cursors() throws {
        let backup = try Registry(users: 2)
        let restored = try backup.restored(at: Self.first)
        for old in [1, backup.index, backup.index + 1_000_000] {
            #expect(restored.updates(since: old)?.isComplete == false)
        }
        let fresh = try #require(restored.updates(since: .max)).through
        #expect(restored.updates(since: fresh.rawValue)?.isComplete == true)
    }

    @Test("tokens of an account from after the restore can be revoked")
    func revocations() throws {
        var registry = try Registry(users: 1).restored(at: Self.first)
        _ = try registry.register("cleo")
        _ = try registry.change(Self.id, .removeDevices)
        let revocation = try #require(registry.revocation)
        #expect(revocation.user == UserID(Self.id))
        try registry.reopen()
        #expect(
            registry.machine.answer(.revocations(after: .zero))
                == .revocations(through: LogIndex(registry.index), isDone: true, [revocation]))
    }

    @Test("a snapshot with any changed byte in its jumps is refused or usable")
    func anyBytes() throws {
        var registry = try Registry(users: 1).restored(at: Self.first)
        _ = try registry.register("cleo")
        _ = try registry.direct(1, Self.id)
        let bytes = registry.machine.snapshot.encode().array
        var refused = 0
        for offset in 0..<41 {
            var changed = bytes
            changed[offset] ^= 0xFF
            do throws(DecodeFailure) {
                registry.machine = try MembershipMachine(
                    group: registry.machine.group, restoring: Bytes(changed))
            } catch {
                refused += 1
                continue
            }
            guard case .registered(let user) = try registry.register("dan") else {
                Issue.record("no account after a change at \(offset)")
                continue
            }
            #expect(registry.knows(user.rawValue))
        }
        #expect(refused > 0)
    }
}
