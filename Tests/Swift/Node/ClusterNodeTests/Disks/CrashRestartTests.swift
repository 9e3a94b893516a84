import Base
import ChatWire
import ClusterNode
import Placement
import Raft
import Settings
import TestSupport
import Testing

@Suite("A restart of all nodes after a crash")
struct CrashRestartTests {
    private func entriesCount(_ cluster: Cluster) throws -> UInt64 {
        let node = try #require(cluster.nodes[0].instance)
        return cluster.groups.filter { $0.id != GroupNumbers.coordination }
            .reduce(0) { $0 + node.applied(of: $1.id).rawValue }
    }

    @Test(.needsOptimizer) func `sends no settled change again`() throws {
        var cluster = try Cluster { $0.replica.raft.applyEntriesMaximum = 4 }
        let anna = try cluster.register("anna")
        for _ in 0..<40 { _ = try cluster.createGroup(anna, [], at: 0) }
        cluster.pass(.seconds(1))
        let before = try entriesCount(cluster)
        for node in 0..<3 { cluster.kill(node) }
        for node in 0..<3 { try cluster.start(node) }
        let isUp = cluster.run { $0.serves(0) && $0.hasConverged }
        #expect(isUp)
        cluster.pass(.seconds(2))
        // Each new leader adds an entry.
        #expect((before...before + 10).contains(try entriesCount(cluster)))
        _ = try cluster.createGroup(anna, [], at: 0)
    }
}
