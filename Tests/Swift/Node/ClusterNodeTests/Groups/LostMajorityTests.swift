import AdminWire
import Base
import ChatWire
import ClusterNode
import Placement
import Raft
import Settings
import TestSupport
import Testing

@Suite("A group that lost its majority for good")
struct LostMajorityTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))

    /// Five nodes. Those of the group are n3, n4 and n5; all other groups are on n1, n2 and n3.
    private func moved(_ change: (inout [NodePlan]) -> Void = { _ in }) throws -> Cluster {
        var plans = Cluster.plans(5, shards: 1, replicas: 3) {
            $0.controller.balanceDelay = .seconds(3_600)
        }
        for plan in plans.indices {
            for node in 3..<5 { plans[plan].nodes[node].roles = [.storage, .gateway] }
        }
        change(&plans)
        var cluster = try Cluster(plans: plans)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        for number in UInt16(4)...5 {
            #expect(try cluster.change(Self.group, .addLearner, number) == "done")
            cluster.pass(.seconds(1))
            #expect(try cluster.change(Self.group, .promote, number) == "done")
        }
        for number in UInt16(1)...2 {
            #expect(try cluster.change(Self.group, .remove, number) == "done")
            cluster.pass(.seconds(2))
        }
        #expect(try cluster.voters(of: Self.group) == [3, 4, 5])
        return cluster
    }

    /// n4 and n5 end after a message that n3 never saw.
    private func lost() throws -> (Cluster, Person, ChatID) {
        var cluster = try moved()
        let anna = try cluster.register("anna")
        let chat = try cluster.createDirect(anna, try cluster.register("bert"), at: 0)
        _ = try cluster.post(1, "kept", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(1))
        cluster.cutOff(2)
        _ = try cluster.post(2, "lost", to: chat, by: anna, at: 0)
        for node in 3...4 { cluster.kill(node) }
        cluster.nodes[2].isCutOff = false
        return (cluster, anna, chat)
    }

    private func isWhole(_ cluster: inout Cluster) -> Bool {
        cluster.run(atMost: .seconds(60)) { cluster in
            guard let leader = cluster.leader(of: Self.group),
                let raft = cluster.nodes[leader].instance?.consensus(of: Self.group)
            else { return false }
            return raft.configuration.voters.map(\.node.rawValue) == [3, 4, 5]
                && !raft.configuration.isJoint && cluster.agrees(on: Self.group)
        }
    }

    @Test("goes on from one replica, and the others return as new ones", .needsOptimizer)
    func recovers() throws {
        var (cluster, anna, chat) = try lost()
        cluster.pass(.seconds(1))
        // Their sessions have not expired: they may still vote.
        #expect(try cluster.change(Self.group, .recover, 3, at: 2) == "has_quorum")
        cluster.pass(.seconds(10))
        #expect(cluster.leader(of: Self.group) == nil)
        #expect(try cluster.change(Self.group, .recover, 1, at: 2) == "other_node")
        #expect(try cluster.change(Self.group, .recover, 1, at: 0) == "no_replica")
        #expect(
            try cluster.change(GroupNumbers.coordination, .recover, 3, at: 2)
                == "coordination_group")
        #expect(try cluster.change(Self.group, .recover, 3, at: 2) == "done")
        #expect(try cluster.change(Self.group, .recover, 3, at: 2) == "has_quorum")
        #expect(try cluster.texts(of: chat, by: anna, at: 0) == ["kept"])
        _ = try cluster.post(3, "new", to: chat, by: anna, at: 0)
        for node in 3...4 { try cluster.start(node) }
        let returned = isWhole(&cluster)
        #expect(returned)
        for node in 0..<5 {
            #expect(try cluster.texts(of: chat, by: anna, at: node) == ["kept", "new"])
        }
        #expect(cluster.nodes.allSatisfy { $0.halt == nil })
    }

    /// A replica names its last leader until its election timeout, which is long here. Only a
    /// leader whose node is registered may prevent the recovery.
    @Test("goes on from a learner that still names the dead leader", .needsOptimizer)
    func learnerNamesDeadLeader() throws {
        var cluster = try moved { plans in
            plans[1].settings.replica.raft.electionTimeoutMinimum = .seconds(30)
            plans[1].settings.replica.raft.electionTimeoutMaximum = .seconds(31)
        }
        #expect(try cluster.change(Self.group, .addLearner, 2) == "done")
        _ = try cluster.change(Self.group, .transfer, 4)
        cluster.pass(.seconds(1))
        for node in 3...4 { cluster.cutOff(node) }
        cluster.pass(.seconds(11))
        let named: NodeID? = cluster.nodes[1].instance?.consensus(of: Self.group)?.leader
        try #require(named == NodeID(4))
        #expect(try cluster.change(Self.group, .recover, 2, at: 1) == "done")
    }

    @Test(
        "has no second history when a majority of the old replicas returns without the new one",
        .needsOptimizer)
    func oneHistory() throws {
        var (cluster, anna, chat) = try lost()
        cluster.pass(.seconds(10))
        #expect(try cluster.change(Self.group, .recover, 3, at: 2) == "done")
        _ = try cluster.post(3, "new", to: chat, by: anna, at: 0)
        cluster.kill(2)
        for node in 3...4 { try cluster.start(node) }
        let isLed = cluster.run(atMost: .seconds(20)) { $0.leader(of: Self.group) != nil }
        #expect(!isLed)
        try cluster.start(2)
        let returned = isWhole(&cluster)
        #expect(returned)
        #expect(try cluster.texts(of: chat, by: anna, at: 3) == ["kept", "new"])
    }

    @Test("is recovered after a crash between the order and the recovery", .needsOptimizer)
    func crashBetween() throws {
        var (cluster, anna, chat) = try lost()
        cluster.pass(.seconds(10))
        // The order is in the tree, and no disk write of n3 completes any more.
        cluster.nodes[2].unfinished = []
        #expect(try cluster.change(Self.group, .recover, 3, at: 2) == "begun")
        #expect(cluster.leader(of: Self.group) == nil)
        cluster.kill(2)
        cluster.nodes[2].unfinished = nil
        try cluster.start(2)
        let isLed = cluster.run(atMost: .seconds(20)) { $0.leader(of: Self.group) == 2 }
        #expect(isLed)
        #expect(try cluster.texts(of: chat, by: anna, at: 0) == ["kept"])
    }

    @Test(
        "may be the coordination group: one node starts alone, then recovers the others",
        .needsOptimizer)
    func coordination() throws {
        var cluster = try Cluster(3, shards: 1)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        var anna = try cluster.register("anna")
        let chat = try cluster.createDirect(anna, try cluster.register("bert"), at: 0)
        _ = try cluster.post(1, "kept", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(2))
        for node in 0...1 { cluster.kill(node) }
        cluster.pass(.seconds(10))
        #expect(!cluster.serves(2))
        #expect(try cluster.change(Self.group, .recover, 3, at: 2) == "not_registered")
        let term = cluster.nodes[2].instance?.consensus(of: GroupNumbers.coordination)?.term
        cluster.kill(2)
        cluster.nodes[2].plan.lostCoordinationTerm = term
        try cluster.start(2)
        let isRegistered = cluster.run { $0.nodes[2].instance?.isFenced == false }
        #expect(isRegistered)
        // Without the membership group, nobody can say which tokens were revoked.
        #expect(!cluster.serves(2))
        // The other sessions expire.
        cluster.pass(.seconds(10))
        for group in cluster.groups where group.kind != .coordination {
            #expect(try cluster.change(group.id, .recover, 3, at: 2) == "done")
        }
        // The recovery has ended the tokens.
        let serves: Bool = cluster.run { $0.serves(2) }
        try #require(serves)
        let logIn = SessionRequest(name: "anna", password: "correct horse battery")
        let session: SessionAnswer = try cluster.get(.openSession, logIn.encoded(), at: 2)
        anna.token = session.token
        #expect(try cluster.texts(of: chat, by: anna, at: 2) == ["kept"])
        // Given again, the option does nothing.
        cluster.kill(2)
        try cluster.start(2)
        let servesAgain = cluster.run { $0.serves(2) }
        #expect(servesAgain)
        for node in 0...1 { try cluster.start(node) }
        let isWhole = cluster.run(atMost: .seconds(60)) { cluster in
            cluster.groups.allSatisfy { group in
                guard let leader = cluster.leader(of: group.id),
                    let raft = cluster.nodes[leader].instance?.consensus(of: group.id)
                else { return false }
                return raft.configuration.voters.count == 3 && !raft.configuration.isJoint
                    && cluster.agrees(on: group.id)
            }
        }
        #expect(isWhole)
        for node in 0..<3 {
            #expect(try cluster.texts(of: chat, by: anna, at: node) == ["kept"])
        }
        #expect(cluster.nodes.allSatisfy { $0.halt == nil })
    }

    @Test(
        "is the coordination group beside running nodes only if none of them leads it",
        arguments: [false, true])
    func coordinationBesideOthers(isLost: Bool) throws {
        let group = GroupNumbers.coordination
        var cluster = try Cluster(3, shards: 1)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(2))
        let term = try #require(cluster.nodes[2].instance?.consensus(of: group)?.term)
        cluster.kill(2)
        if isLost {
            for node in 0...1 { cluster.kill(node) }
            cluster.nodes[1].files = SortedMap()
            try cluster.start(1)
        }
        cluster.nodes[2].plan.lostCoordinationTerm = term
        try cluster.start(2)
        cluster.pass(.seconds(5))
        let raft = try #require(cluster.nodes[2].instance?.consensus(of: group))
        #expect((raft.era > term.era) == isLost)
        #expect(cluster.leader(of: group) != nil)
    }
}
