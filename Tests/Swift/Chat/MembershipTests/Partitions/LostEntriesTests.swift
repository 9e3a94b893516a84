import Base
import ChatTypes
import CrossGroup
import Membership
import MembershipWire
import TestSupport
import Testing

@Suite("A membership group that loses entries")
struct LostEntriesTests {
    /// Each group tells each other one its facts, where that is due. Returns how many did.
    private func resynchronise(in cluster: inout SplitRegistry) throws -> Int {
        var count = 0
        for sender in cluster.groups.indices {
            for other in cluster.groups where other.share != cluster.shares[sender] {
                let answer = try other.registry.ask(.partition(.timeline))
                guard case .timeline(let timeline?) = answer,
                    cluster.machines[sender].mustResynchronise(to: other.share.group, in: timeline)
                else { continue }
                var position: UInt64? = 0
                while let from = position {
                    let command = PartitionCommand.resynchronise(
                        towards: other.share.partitions, from: from)
                    let reply = try cluster.apply(.partition(command), at: sender).decision
                    guard case .resynchronised(let next) = reply else {
                        throw SplitRegistry.Unexpected(outcome: .reply(reply))
                    }
                    position = next
                    try cluster.settle()
                }
                try cluster.apply(.timeline(.agree(other.share.group, timeline)), at: sender)
                count += 1
            }
        }
        return count
    }

    @Test(
        "agrees with the others again when they have resynchronised", .needsOptimizer,
        arguments: partitionSeeds, [ClusterFormat.third, .fourth])
    func resynchronised(seed: UInt64, format: ClusterFormat) throws {
        var crowd = try Crowd(seed: seed)
        crowd.groupsMaximum = 3
        try crowd.run(100) { $0.call(in: format) }
        #expect(try resynchronise(in: &crowd.cluster) == 0)
        let place = crowd.values.random.below(3)
        if seed.isMultiple(of: 2) { try crowd.abandonCalls(10) }
        let older = crowd.cluster.groups[place].registry
        try crowd.run(80) { $0.call(in: format) }
        recover(older, at: place, in: &crowd.cluster)
        #expect(try resynchronise(in: &crowd.cluster) == 4)
        #expect(try resynchronise(in: &crowd.cluster) == 0)
        try crowd.cluster.expectInvariants(among: crowd.newUsers)
        try crowd.cluster.expectNoClaims(asking: crowd.users[0])
        // `Crowd` would notice a lost id that is given again.
        try crowd.run(60) { $0.call(in: format) }
        try crowd.cluster.expectInvariants(among: crowd.newUsers)
    }

    @Test("learns of more chats than one batch or one command carries", .needsOptimizer)
    func many() throws {
        var cluster = SplitRegistry()
        let users = try cluster.register(0..<100)
        try cluster.split(0)
        let older = cluster.groups[1].registry
        let creator = try #require(users.first(where: cluster.machines[0].holds))
        for _ in 0..<110 {
            let group = CreateGroup(actor: creator, title: "", members: users)
            _ = try cluster.run(.record(.createGroup(group)))
        }
        #expect(cluster.queuedCommandsCount > 4_096)
        try cluster.settle()
        recover(older, at: 1, in: &cluster)
        #expect(try resynchronise(in: &cluster) == 2)
        for user in users {
            let answer = try cluster.lookUp(.chatList(user: user, since: .zero))
            guard case .chatList(let list) = answer else {
                throw SplitRegistry.Unexpected(outcome: .answer(answer))
            }
            #expect(list.count == 110)
        }
    }

    @Test(
        "gets the blocks of its direct chats again, also of those from before a split",
        arguments: [ClusterFormat.sixth, Feature.resentBlocks.format])
    func blocks(format: ClusterFormat) throws {
        var cluster = SplitRegistry()
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: format)
        var others = try cluster.register(0..<40)
        // A pair belongs to the partition of its lower id, so both kinds of pairs occur.
        let blocker = others.remove(at: 20)
        var chats: [UserID: ChatID] = [:]
        for other in others {
            let reply = try cluster.decide(.createDirect(actor: blocker, other: other))
            guard case .settled(let chat, _, _, _) = reply else {
                throw SplitRegistry.Unexpected(outcome: .reply(reply))
            }
            chats[other] = chat
        }
        try cluster.split(0)
        try cluster.split(0)
        let place = (cluster.place(of: .inAccounts(blocker)) + 1) % 3
        let older = cluster.groups[place].registry
        for other in others {
            try cluster.decide(.account(AccountCommand(blocker, .block(other))))
        }
        try cluster.settle()
        recover(older, at: place, in: &cluster)
        #expect(try resynchronise(in: &cluster) == 4)
        var lostCount = 0
        for (other, chat) in chats {
            let registry = cluster.groups[cluster.place(of: .inAccounts(chat))].registry
            let answer = try registry.ask(.image(of: chat))
            guard case .image(let image) = answer else {
                throw SplitRegistry.Unexpected(outcome: .answer(answer))
            }
            if image.blocked != [other] { lostCount += 1 }
        }
        // Older logs must replay as they did.
        #expect((lostCount == 0) == format.has(.resentBlocks))
    }

    @Test(
        "gets a lost chat back as a chat request, unless the user owns it",
        arguments: [ClusterFormat.seventh, Feature.endedCredentials.format])
    func consent(format: ClusterFormat) throws {
        var cluster = SplitRegistry()
        cluster.groups[0].registry.rules.version = MachineRules.newestVersion(in: format)
        let users = try cluster.register(0..<40)
        try cluster.split(0)
        let older = cluster.groups[1].registry
        let owner = try #require(users.first(where: cluster.machines[0].holds))
        let asked = try #require(users.first(where: cluster.machines[1].holds))
        let group = CreateGroup(actor: owner, title: "", members: [asked])
        _ = try cluster.run(.record(.privacy(.createGroup(group))))
        try cluster.settle()
        recover(older, at: 1, in: &cluster)
        #expect(try resynchronise(in: &cluster) == 2)
        for user in [owner, asked] {
            let answer = try cluster.lookUp(.chatList(user: user, since: .zero))
            guard case .chatList(let list) = answer else {
                throw SplitRegistry.Unexpected(outcome: .answer(answer))
            }
            let senders: [UserID] = list.values.compactMap { $0.request?.from }
            let isRequest: Bool = user == asked && format.has(.endedCredentials)
            let expected: [UserID] = isRequest ? [owner] : []
            #expect(list.count == 1 && senders == expected)
        }
    }

    private func recover(_ state: Registry, at place: Int, in cluster: inout SplitRegistry) {
        var older = state
        cluster.now += 60_000
        older.rules.timelines.begin(
            Timeline(
                id: TimelineID(2), cause: .recovery, era: Era(1), shared: LogIndex(older.index),
                time: WallTime(milliseconds: cluster.now)))
        older.machine.follow(older.rules)
        cluster.groups[place].registry = older
        cluster.groups[place].twin = nil
        cluster.delivered = nil
    }
}
