import AdminWire
import Base
import ClusterNode
import HTTPWire
import Placement
import Raft
import Settings
import Testing

@Suite("Only an order founds a cluster")
struct FoundingTests {
    /// Nodes that have started on empty disks, without an order.
    private func emptyNodes(_ count: Int) throws -> Cluster {
        var cluster = try Cluster(count, shards: 1)
        cluster.isFounding = false
        for node in 0..<count {
            cluster.kill(node)
            cluster.nodes[node].files = SortedMap()
            try cluster.start(node)
        }
        return cluster
    }

    @Test("empty nodes wait, say for what, and take the order once", arguments: [1, 3])
    func order(count: Int) throws {
        var cluster = try emptyNodes(count)
        cluster.pass(.seconds(10))
        #expect(cluster.leader(of: GroupNumbers.coordination) == nil)
        let probe = try cluster.ask(
            AdminRoutes.readiness(ReadinessQuery(wholeReplicas: false)), at: 0)
        let advice: String? = try Readiness.decode(probe.body).advice
        #expect(probe.status == 503 && advice?.hasSuffix("clusterctl cluster init") == true)

        for node in (0..<count).reversed() {
            let taken = try cluster.ask(AdminRoutes.foundCluster(), at: node)
            #expect(taken.status == 200)
        }
        let serves = cluster.waitForLeaders()
        #expect(serves)
        let repeated = try cluster.ask(AdminRoutes.foundCluster(), at: 0)
        #expect(repeated.status == 409)
    }

    @Test("a restart forgets the order, which can then be repeated")
    func interruption() throws {
        var cluster = try emptyNodes(3)
        cluster.kill(2)
        _ = try cluster.ask(AdminRoutes.foundCluster(), at: 0)
        cluster.pass(.seconds(2))
        cluster.kill(0)
        for node in [0, 2] { try cluster.start(node) }
        cluster.pass(.seconds(10))
        #expect(cluster.leader(of: GroupNumbers.coordination) == nil)

        for node in [2, 1, 0] { _ = try cluster.ask(AdminRoutes.foundCluster(), at: node) }
        let serves = cluster.waitForLeaders()
        #expect(serves)
    }
}
