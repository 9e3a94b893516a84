import Base
import ChatTypes
import CrossGroup
import MembershipWire
import TestSupport
import Testing

@Suite("Calls that overlap in several groups")
struct OverlappingCallTests {
    @Test("of all kinds leave the invariants intact", .needsOptimizer, arguments: partitionSeeds)
    func allKinds(seed: UInt64) throws {
        var crowd = try Crowd(seed: seed)
        for _ in 0..<3 {
            try crowd.run(80) { $0.call() }
            try crowd.cluster.expectInvariants(among: crowd.newUsers)
        }
        #expect(crowd.cluster.delivered?.isEmpty == false)
    }

    @Test(
        "for identities and addresses give each to one account",
        arguments: Workload.seeds(partitionSeeds))
    func access(seed: UInt64) throws {
        var crowd = try Crowd(seed: seed)
        for _ in 0..<2 {
            try crowd.run(80) { $0.random.chance(0.8) ? .access($0.accessCall()) : $0.call() }
            try crowd.cluster.expectInvariants(among: crowd.newUsers)
            try crowd.cluster.expectNoClaims(asking: crowd.users[0])
        }
    }

    @Test("of three users with each other keep blocks in force", arguments: partitionSeeds)
    func pairs(seed: UInt64) throws {
        var crowd = try Crowd(seed: seed, usersCount: 3)
        for _ in 0..<8 {
            try crowd.run(16) { values in
                let (user, chat, other) = (values.user(), values.chat(), values.user())
                let changes: [AccountCommand.Change] = [
                    .block(other), .block(other), .unblock(other), .unblock(other), .unblock(other),
                    .requestFriend(other), .requestFriend(other), .removeFriend(other),
                ]
                let others: [PrivacyCommand] = [
                    .createDirect(actor: user, other: other), .decline(chat, by: user),
                    .accept(chat, by: user), .declineAll(of: other, by: user),
                ]
                let all: [MembershipCommand] =
                    changes.map { .account(AccountCommand(user, $0)) } + others.map { .privacy($0) }
                return all[values.random.below(all.count)]
            }
            try crowd.cluster.expectInvariants(among: crowd.newUsers)
        }
        #expect(crowd.finishedBlocksCount > 0)
    }

    @Test("read facts again if a block and a split have come since", arguments: [false, true])
    func factsOfParent(isBlocked: Bool) throws {
        var cluster = SplitRegistry()
        let users = try cluster.register(0..<32)
        let quarter = { (user: UserID) in PartitionID.inAccounts(user).rawValue / 256 }
        let one = try #require(users.first { quarter($0) == 0 })
        let other = try #require(users.first { quarter($0) == 1 })
        let (smaller, larger) = (min(one, other), max(one, other))
        let command = MembershipCommand.createDirect(actor: smaller, other: larger)
        try cluster.split(0)

        // After `again` a call reads all facts, also those of the command's own group.
        var call = AccountCall(.decide(command))
        var outcomes: [AccountCall.Outcome] = [.reply(.partition(.again))]
        _ = call.advance([], among: cluster.shares)
        if case .send(let reads) = call.advance(outcomes, among: cluster.shares) {
            outcomes = try reads.map { try cluster.perform($0) }
        }
        if isBlocked { try cluster.decide(.account(AccountCommand(larger, .block(smaller)))) }
        try cluster.split(0)
        if case .send(let steps) = call.advance(outcomes, among: cluster.shares) {
            outcomes = try steps.map { try cluster.perform($0) }
        }
        #expect(outcomes == [.reply(.partition(.again))] && !call.mayHaveHappened)
        let repeated = try cluster.decide(command)
        #expect((repeated == .refused(.notAllowed)) == isBlocked)
    }

    @Test("with deletions leave no deleted member or friend", arguments: partitionSeeds)
    func deletions(seed: UInt64) throws {
        var crowd = try Crowd(seed: seed, usersCount: 9)
        try crowd.run(120) { values in
            guard values.random.chance(0.05) else { return values.call() }
            return .account(AccountCommand(values.user(), values.flag() ? .delete : .erase))
        }
        try crowd.cluster.expectInvariants(among: crowd.newUsers)
    }

    @Test("that reuse a group, or name it, get one chat", arguments: partitionSeeds)
    func reuse(seed: UInt64) throws {
        var crowd = try Crowd(seed: seed, usersCount: 4)
        try crowd.run(40) { values in
            let (actor, number) = (values.user(), values.random.below(4))
            var group = CreateGroup(actor: actor, title: "", members: [values.user()], reuses: true)
            if number == 0 { group.key = Bytes("\(group.members)") }
            guard number == 1 else { return .createGroup(group) }
            (group.members, group.reuses) = (values.known?.users ?? [], false)
            return .app(
                .createGroup(group, external: RandomValues.externals[values.random.below(3)]))
        }
        var chats: [String: Set<ChatID>] = [:]
        for (command, reply) in crowd.replies {
            guard case .settled(let chat, _, _, _) = reply else { continue }
            if case .createGroup(let group) = command {
                chats["\(Set(group.members + [group.actor]).sorted())", default: []].insert(chat)
            } else if case .app(.createGroup(_, let external, _)) = command {
                chats["\(external.array)", default: []].insert(chat)
            }
        }
        #expect(chats.count > 5 && chats.values.allSatisfy { $0.count == 1 }, "\(chats)")
    }

    @Test("give each name and external id to one account", arguments: partitionSeeds)
    func keys(seed: UInt64) throws {
        var crowd = try Crowd(seed: seed, usersCount: 1)
        try crowd.run(40) { values in
            let name = RandomValues.names[values.random.below(6)]
            let user = AppUser(external: RandomValues.externals[values.random.below(6)])
            guard values.random.chance(0.2) else {
                return .app(.createUser(user, name: name, hash: "x"))
            }
            return .register(name: name, displayName: "", email: "", hash: "x")
        }
        try crowd.cluster.expectInvariants(among: crowd.newUsers)
        var count: UInt64 = 0
        for group in crowd.cluster.groups {
            if case .counts(let users, _, _) = try group.registry.ask(.counts) { count += users }
        }
        #expect(count == crowd.newUsers.count, "an account that no reply has named")
    }
}
