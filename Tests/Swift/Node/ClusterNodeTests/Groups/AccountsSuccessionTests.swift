import AdminWire
import Base
import ClusterNode
import HTTPWire
import LogStorage
import Placement
import Settings
import TestSupport
import Testing

@Suite("Nodes whose first membership group ends")
struct AccountsSuccessionTests {
    private static let halves = [ReplicaGroupID(100_000), ReplicaGroupID(100_001)]

    /// Nodes 0 to 2 store the groups. The split has been ordered.
    private func splitting(nodes: Int) throws -> (Cluster, Person) {
        var cluster = try Cluster(nodes, shards: 1, replicas: min(nodes, 3)) {
            $0.gateway.goawayPerSecondMaximum = 0
            $0.controller.balanceDelay = .seconds(3_600)
        }
        let anna = try cluster.register("anna")
        cluster.pass(.seconds(2))
        let answer = try cluster.ask(AdminRoutes.splitGroup(GroupNumbers.membership), at: 0)
        try #require(answer.status == 200, "\(answer.body.text ?? "")")
        return (cluster, anna)
    }

    private func awaitRetirement(_ cluster: inout Cluster) throws {
        let first = GroupNumbers.membership
        let isRetired = cluster.run(atMost: .seconds(30)) { cluster in
            cluster.nodes.indices.allSatisfy {
                cluster.replica(of: first, at: $0) == nil
                    && cluster.nodes[$0].instance?.assignment(of: first) == nil
            }
        }
        try #require(isRetired)
    }

    @Test(
        "the split outlasts a crash, and no restart brings back the g1 that the files name",
        .needsOptimizer)
    func staysRetired() throws {
        var (cluster, anna) = try splitting(nodes: 4)
        for delay in [Duration.milliseconds(60), .seconds(1)] {
            cluster.pass(delay)
            for node in 0..<4 { cluster.kill(node) }
            for node in 0..<4 { try cluster.start(node) }
            cluster.pass(.seconds(3))
            try awaitRetirement(&cluster)
        }
        let serves = cluster.run(atMost: .seconds(20)) { cluster in
            (0..<4).allSatisfy { cluster.serves($0) }
        }
        try #require(serves)
        // Node 3 has no replica of accounts, so only the tables tell it where they are.
        let bert = try cluster.register("bert", at: 3)
        _ = try cluster.createGroup(anna, [bert], at: 3)
        cluster.pass(.seconds(1))
        for group in Self.halves { #expect(cluster.agrees(on: group)) }
        #expect((0..<4).allSatisfy { cluster.replica(of: GroupNumbers.membership, at: $0) == nil })
    }

    @Test("a node does not start without the snapshot of a successor that only it has")
    func keepsOnlyReplica() throws {
        var (cluster, _) = try splitting(nodes: 1)
        try awaitRetirement(&cluster)
        cluster.kill(0)
        let snapshots = cluster.nodes[0].files.keys.filter {
            SnapshotFile.identify($0)?.group == Self.halves[0]
        }
        try #require(!snapshots.isEmpty)
        for file in snapshots { cluster.nodes[0].files[file] = nil }
        #expect(throws: NodeStartFailure.self) { try cluster.start(0) }
    }
}
