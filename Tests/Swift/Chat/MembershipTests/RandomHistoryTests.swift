import Base
import ChatTypes
import Membership
import MembershipWire
import TestSupport
import Testing

/// Random histories on two machines, one of which is restored from a snapshot now and then. A model
/// of the message groups knows only the changes from the outbox.
@Suite("Random histories")
struct RandomHistoryTests {
    struct MessageGroupChat {
        var version: UInt64 = 0
        var members: [UserID: ChatRole] = [:]

        mutating func apply(_ record: MembershipChange) {
            #expect(record.version == version + 1)
            version = record.version
            switch record.action {
            case .create(_, _, _, let created, _, _, _), .join(let created):
                for member in created {
                    #expect(members[member.user] == nil)
                    members[member.user] = member.role
                }
            case .leave(let user), .ban(let user):
                #expect(members.removeValue(forKey: user) != nil)
            case .role(let user, let role):
                #expect(members[user] != nil)
                members[user] = role
            case .mayWrite(let user, _): #expect(members[user] != nil)
            case .silence(let user, _): #expect(members[user] == .member)
            case .title, .settings: break
            case .devices: #expect(members[record.actor] != nil)
            case .delete(let leavers):
                #expect(leavers == members.keys.sorted())
                members = [:]
            case .repair: Issue.record("a repair without a loss")
            }
        }
    }

    struct Run {
        var values: RandomValues
        var registry = Registry()
        var twin = Registry()
        var applied: [ChatID: MessageGroupChat] = [:]

        /// Every second history is of format 3.
        let isUpgraded: Bool

        init(seed: UInt64) {
            values = RandomValues(seed: seed)
            isUpgraded = seed.isMultiple(of: 2)
            guard isUpgraded else { return }
            registry.upgrade()
            twin.upgrade()
        }

        mutating func apply(_ command: MembershipCommand) throws {
            let before = registry.announced.count
            let reply = try registry.apply(command)
            #expect(try twin.apply(command) == reply)
            #expect(twin.effects == registry.effects)
            // At most one change of a chat is announced at a time.
            for record in registry.announced.dropFirst(before) {
                #expect(!registry.announced.prefix(before).contains { $0.chat == record.chat })
            }
        }

        mutating func deliverOne() throws {
            guard !registry.announced.isEmpty else { return }
            let record = registry.announced.remove(
                at: values.random.below(registry.announced.count))
            var chat = applied[record.chat] ?? MessageGroupChat()
            chat.apply(record)
            applied[record.chat] = chat
            try apply(
                .delivered(
                    chat: record.chat, version: record.version,
                    seq: SequenceNumber(record.version * 3)))
        }

        mutating func step() throws {
            switch values.random.below(20) {
            case 0..<13:
                let command =
                    isUpgraded && values.flag() ? values.privacyCommand() : values.command()
                // Only `deliverOne` reports deliveries.
                if case .delivered = command { return }
                try apply(command)
            case 13..<18: try deliverOne()
            case 18:
                registry.now += Int64(values.random.below(90_000_000))
                twin.now = registry.now
            default: twin = try twin.restored()
            }
        }

        func check() throws {
            for machine in [registry.machine, twin.machine] { machine.checkInvariants() }
            #expect(registry.machine.digest == twin.machine.digest)
            #expect(registry.machine.snapshot.encode() == twin.machine.snapshot.encode())
            guard case .counts(let users, let chats, let outbox) = try registry.ask(.counts) else {
                Issue.record("no counts")
                return
            }
            #expect(try registry.outbox() == registry.announced.sorted { $0.chat < $1.chat })
            var listed = 0
            for user in 0..<users { listed += try registry.chats(of: user + 1).count }
            var members = 0
            for chat in 0..<chats { members += try check(ChatID(chat + 1)) }
            #expect(listed == members)
            if outbox == 0 { #expect(registry.announced.isEmpty) }
        }

        /// How many members the chat has.
        func check(_ chat: ChatID) throws -> Int {
            let answer = try registry.ask(.chat(chat))
            guard case .chat(let kind, _, let version, let pending, let members) = answer else {
                Issue.record("no \(chat)")
                return 0
            }
            #expect(members == members.sorted { $0.user < $1.user })
            let owners = members.count { $0.role == .owner }
            #expect(owners == (kind == .direct || members.isEmpty ? 0 : 1))
            if kind == .direct { #expect(members.count == 2) }
            for member in members {
                #expect(try registry.chats(of: member.user.rawValue).contains(chat.rawValue))
            }
            let state = applied[chat] ?? MessageGroupChat()
            #expect(pending == (state.version < version))
            if !pending {
                let roles = Dictionary(uniqueKeysWithValues: members.map { ($0.user, $0.role) })
                #expect(state.members == roles)
            }
            return members.count
        }
    }

    @Test(
        "keep all invariants, also across snapshots", .needsOptimizer,
        arguments: Array<UInt64>(1...25))
    func rules(seed: UInt64) throws {
        var run = Run(seed: seed)
        for user in 0..<6 {
            try run.apply(
                .register(name: "user\(user)", displayName: "", email: "", hash: "x"))
        }
        for step in 1...600 {
            try run.step()
            if step % 60 == 0 { try run.check() }
        }
        while !run.registry.announced.isEmpty { try run.deliverOne() }
        try run.check()
        #expect(run.applied.count > 5)
    }

    @Test("do not change an earlier snapshot")
    func snapshotsStandStill() throws {
        var registry = try Registry(users: 300)
        for user: UInt64 in 2...200 { _ = try registry.direct(1, user) }
        let snapshot = registry.machine.snapshot
        let bytes = snapshot.encode()
        try registry.deliverAll()
        _ = try registry.group(by: 1, [2, 3])
        _ = try registry.register("late")
        #expect(snapshot.encode() == bytes)
        #expect(registry.machine.snapshot.encode() != bytes)
    }
}
