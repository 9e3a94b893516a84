import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

extension Registry {
    /// As a node finds the state when a timeline has begun at this time.
    fileprivate func restored(
        at milliseconds: Int64, by cause: Timeline.Cause = .restore
    ) throws -> Registry {
        var (next, rules) = (self, rules)
        rules.timelines.begin(
            Timeline(
                id: TimelineID(UInt32(truncatingIfNeeded: milliseconds) | 1), cause: cause,
                era: .first, shared: LogIndex(index), time: WallTime(milliseconds: milliseconds)))
        next.machine.follow(rules)
        try next.reopen()
        // Each start tells the state machine its rules again.
        let digest = next.machine.digest
        next.machine.follow(rules)
        #expect(next.machine.digest == digest)
        return next
    }

    fileprivate var tokenEpoch: TokenEpoch {
        let answer = machine.answer(.revocations(after: .zero))
        return if case .lastRevocations(_, let epoch, _) = answer { epoch } else { .first }
    }

    fileprivate var cursorTimeline: TimelineID? {
        let answer = machine.answer(.chatList(user: UserID(1), since: .zero))
        return if case .chatList(let list) = answer { list.timeline } else { nil }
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

@Suite("The membership group in a new timeline")
struct RestoreTests {
    private static let first: Int64 = 1_800_000_000_000
    private static let id = UInt64(first) - 1_577_836_800_000

    @Test("ids jump, the skipped ones name nobody, and all others survive further restores")
    func ids() throws {
        var backup = try Registry(users: 2)
        _ = try backup.direct(1, 2)
        var once = try backup.restored(at: Self.first)
        once.now = Self.first + 2_000_000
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

    @Test("a successor in the timeline of its recovered parent is no new recovery")
    func successorOfRecovered() throws {
        var registry = try Registry(users: 1).restored(at: Self.first, by: .upgrade)
        func lastRecovery(afterGroup group: UInt32, in id: UInt32) throws -> LogIndex {
            let timeline = Timeline(
                id: TimelineID(id), cause: .recovery, era: .first, shared: .zero,
                time: WallTime(milliseconds: Self.first))
            _ = try registry.apply(.timeline(.agree(ReplicaGroupID(group), timeline)))
            let answer = registry.machine.answer(.chatList(user: UserID(1), since: .zero))
            return if case .chatList(let list) = answer { list.lastRecovery } else { .zero }
        }
        let first = try lastRecovery(afterGroup: 100, in: 7)
        #expect(first > .zero)
        #expect(try lastRecovery(afterGroup: 2_000, in: 7) == first)
        #expect(try lastRecovery(afterGroup: 2_001, in: 8) > first)
    }

    @Test("the same backup gives other ids later, and a wrong clock still skips a million")
    func clocks() throws {
        let backup = try Registry(users: 2)
        var later = try backup.restored(at: Self.first + 60_000)
        #expect(try later.register("cleo") == .registered(UserID(Self.id + 60_000)))
        var ids: [UserID] = []
        for time in [backup.now - 9_000, backup.now - 5_000, -1] {
            var wrong = try backup.restored(at: time)
            if case .registered(let user) = try wrong.register("cleo") { ids.append(user) }
        }
        #expect(
            Set(ids).count == 3 && ids.allSatisfy { (1_000_000..<1 << 40).contains($0.rawValue) })
    }

    @Test("two restores give other ids, also of a backup from just after a restore")
    func soonAgain() throws {
        let backup = try Registry(users: 2).restored(at: Self.first)
        var one = try backup.restored(at: Self.first + 10_000)
        var other = try backup.restored(at: Self.first + 30_000, by: .recovery)
        #expect(try one.register("cleo") == .registered(UserID(Self.id + 1_010_000)))
        #expect(try other.register("cleo") == .registered(UserID(Self.id + 1_030_000)))
    }

    @Test("where elections move ids, a restore passes all that they can have reached")
    func afterElections() throws {
        var backup: Registry = try Registry(users: 2)
        backup.rules.version = MachineRules.newestVersion(in: .eighth)
        var restored: Registry = try backup.restored(at: Self.first)
        let next: UserID = UserID(Self.id * 1_000)
        #expect(try restored.register("cleo") == .registered(next))
    }

    @Test("the numbers of audit entries jump too")
    func audit() throws {
        var registry = try Registry(users: 1).restored(at: Self.first)
        let entry = AuditEntry(
            AuditActor.allCases[0], action: "a", result: "b", at: WallTime(milliseconds: 1))
        let batch = AuditBatch(
            node: NodeID(1), incarnation: Incarnation(1), serial: 1, entries: [entry])
        _ = try registry.apply(.app(.audit(batch)))
        var numbered = entry
        numbered.number = Self.id + 1
        #expect(
            try registry.ask(.app(.audit(of: nil, before: .max, limit: 9)))
                == .app(.audit([numbered])))
    }

    @Test("a new group counts from 1 in an epoch of its own, and an upgrade changes nothing")
    func beginnings() throws {
        var new = try Registry().restored(at: Self.first, by: .creation)
        let other = try Registry().restored(at: Self.first + 2, by: .creation)
        #expect(Set([new.tokenEpoch, other.tokenEpoch, .first]).count == 3)
        #expect(try new.register("anna") == .registered(UserID(1)))
        #expect(new.cursorTimeline != .unnamed)

        var upgraded = try Registry(users: 1).restored(at: Self.first, by: .upgrade)
        #expect(upgraded.tokenEpoch == .first && upgraded.cursorTimeline == .unnamed)
        #expect(try upgraded.register("ben") == .registered(UserID(2)))
    }

    @Test("voiding begins another epoch each time, once the group has a timeline")
    func voiding() throws {
        var old = try Registry(users: 1)
        #expect(try old.apply(.timeline(.voidTokens)) == .refused(.undecodable))
        var registry = try old.restored(at: Self.first, by: .upgrade)
        var epochs = [registry.tokenEpoch]
        for _ in 1...2 {
            let reply = try registry.apply(.timeline(.voidTokens))
            #expect(reply == .revoked(at: LogIndex(registry.index)))
            #expect(registry.effects == [.tokensVoided])
            try registry.reopen()
            epochs.append(registry.tokenEpoch)
        }
        #expect(Set(epochs).count == 3)
    }

    @Test("after a restore of format 2, cursors below its log index are outdated")
    func cursors() throws {
        var restored = try Registry(users: 2)
        var writer = ByteWriter()
        writer.write(UInt8(96), LogIndex(1_000_000_000), UInt32(0), UInt32(0))
        writer.writeRaw(restored.machine.snapshot.encode())
        restored.machine = try MembershipMachine(
            group: restored.machine.group, restoring: writer.take())
        #expect(restored.updates(since: 1_000_000)?.isComplete == false)
        #expect(restored.updates(since: 1_000_000_000)?.isComplete == true)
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
