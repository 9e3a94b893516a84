import AdminWire
import Base
import ClusterNode
import Peering
import Placement
import Raft
import Settings
import TestSupport
import Testing

/// Nodes that are added, and nodes that return to a cluster that went on without them.
@Suite("A cluster that changes")
struct GrowthTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))

    private func areReady(_ cluster: inout Cluster, within limit: Duration = .seconds(15)) -> Bool {
        cluster.run(atMost: limit) { cluster in
            cluster.nodes.allSatisfy { $0.instance?.isReadyForClients == true }
        }
    }

    @Test(
        "keeps its groups when a new configuration names only new nodes for them", .needsOptimizer)
    func grows() throws {
        var cluster = try Cluster(3)
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        _ = try cluster.post(1, "before", to: chat, by: anna, at: 0)
        // The leaders write down their voters.
        cluster.pass(.seconds(2))
        var plans = Cluster.plans(6, shards: 2, replicas: 3) {
            $0.controller.balanceDelay = .seconds(3_600)
        }
        for node in plans.indices {
            for index in plans[node].groups.indices where plans[node].groups[index].shard != nil {
                plans[node].groups[index].voters = [NodeID(4), NodeID(5), NodeID(6)]
                plans[node].groups[index].preferredLeader = NodeID(4)
            }
        }
        for node in 3..<6 { cluster.nodes.append(Cluster.Node(plan: plans[node])) }
        for node in 0..<3 {
            cluster.kill(node)
            cluster.nodes[node].plan = plans[node]
            try cluster.start(node)
            let isLed = cluster.waitForLeaders()
            #expect(isLed)
        }
        for node in 3..<6 { try cluster.start(node) }
        let areReady = areReady(&cluster)
        #expect(areReady)
        cluster.pass(.seconds(3))
        for group in cluster.groups where group.kind != .coordination {
            #expect(try cluster.voters(of: group.id) == [1, 2, 3])
            for node in 3..<6 { #expect(cluster.replica(of: group.id, at: node) == nil) }
        }
        _ = try cluster.post(2, "after", to: chat, by: anna, at: 5)
        #expect(try cluster.texts(of: chat, by: bert, at: 4) == ["before", "after"])
    }

    /// The node knows none of the present members.
    @Test(
        "is joined again by a node whose replicas were moved while it was away", .needsOptimizer,
        arguments: [GroupNumbers.membership, group])
    func returns(_ group: ReplicaGroupID) throws {
        var cluster = try Cluster(5, replicas: 3)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(2))
        cluster.kill(2)
        for number in UInt16(4)...5 {
            #expect(try cluster.change(group, .addLearner, number) == "done")
            cluster.pass(.seconds(1))
            #expect(try cluster.change(group, .promote, number) == "done")
        }
        for number in [UInt16(3), 2, 1] {
            #expect(try cluster.change(group, .remove, number) == "done")
            let isLed = cluster.run { $0.leader(of: group) != nil }
            #expect(isLed)
        }
        cluster.pass(.seconds(1))
        try cluster.start(2)
        let areReady = areReady(&cluster)
        #expect(areReady)
        let isGone = cluster.run { $0.replica(of: group, at: 2) == nil }
        #expect(isGone)
        #expect(try cluster.voters(of: group) == [4, 5])
        _ = try cluster.register("anna", at: 2)
    }

    @Test("of fourteen nodes becomes ready", .needsOptimizer)
    func isLarge() throws {
        var cluster = try Cluster(14, replicas: 3)
        let areReady = areReady(&cluster)
        #expect(areReady)
        let members = try cluster.configuration(of: GroupNumbers.coordination).members
        #expect(members.map(\.node.rawValue) == Array(1...14))
        _ = try cluster.register("anna", at: 13)
    }

    @Test("is ready although a message group has no quorum", .needsOptimizer)
    func missesOneGroup() throws {
        var cluster = try Cluster(3)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.heldGroups = [Self.group]
        cluster.pass(.seconds(5))
        #expect(cluster.leader(of: Self.group) == nil)
        #expect(cluster.nodes.allSatisfy { $0.instance?.isReadyForClients == true })
        cluster.heldGroups = [GroupNumbers.membership]
        cluster.pass(.seconds(5))
        #expect(cluster.nodes.allSatisfy { $0.instance?.isReadyForClients == false })
    }

    @Test("removes a replica that nobody wants")
    func removesStrays() throws {
        var cluster = try Cluster(4, replicas: 3)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        cluster.pass(.seconds(2))
        let leader = try #require(cluster.leader(of: Self.group))
        cluster.forge(
            PeerSection(kind: .createReplica, group: Self.group, body: Bytes()), from: leader, to: 3
        )
        cluster.settle()
        let isCreated = cluster.nodes[3].observations.contains {
            if case .replicaCreated(Self.group, _) = $0 { true } else { false }
        }
        #expect(isCreated)
        let isGone = cluster.run(atMost: .seconds(5)) { $0.replica(of: Self.group, at: 3) == nil }
        #expect(isGone)
        // An operator may still add the node.
        #expect(try cluster.change(Self.group, .addLearner, 4) == "done")
        cluster.pass(.seconds(1))
        #expect(cluster.agrees(on: Self.group))
    }
}
