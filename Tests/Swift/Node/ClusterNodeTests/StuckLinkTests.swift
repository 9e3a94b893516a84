import Base
import ChatWire
import ClusterNode
import Peering
import Placement
import Settings
import TestSupport
import Testing

@Suite("Links that carry nothing, or only small packets")
struct StuckLinkTests {
    private static let long = String(repeating: "x", count: 3_000)

    private func lossesCount(_ cluster: Cluster) -> Int {
        cluster.nodes.flatMap(\.observations).count {
            if case .peering(.lost) = $0 { true } else { false }
        }
    }

    /// Raft asks for a snapshot over the consensus link, which may open before the bulk link. The
    /// first piece is then lost, so the transfer must begin again when the bulk link opens.
    @Test("a snapshot that was due without a bulk link is sent when that opens", .needsOptimizer)
    func snapshotWithoutLink() throws {
        var cluster = try Cluster(3, shards: 1) {
            ($0.replica.snapshotLogEntries, $0.replica.keptEntries) = (10, 2)
        }
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        let group = cluster.group(of: chat)
        cluster.kill(2)
        for number: UInt64 in 1...30 {
            _ = try cluster.post(number, "a", to: chat, by: anna, at: 0)
        }
        cluster.nodes[2].lacksBulkLinks = true
        try cluster.start(2)
        cluster.pass(.seconds(2))
        try #require(!cluster.agrees(on: group))
        cluster.nodes[2].lacksBulkLinks = false
        let hasCaughtUp = cluster.run(atMost: .seconds(5)) { $0.agrees(on: group) }
        #expect(hasCaughtUp)
    }

    @Test("a node whose connections all stick serves again over new ones", .needsOptimizer)
    func allStuck() throws {
        var cluster = try Cluster()
        let anna = try cluster.register("anna")
        let chat = try cluster.createDirect(anna, try cluster.register("bert"), at: 0)
        let before = lossesCount(cluster)
        cluster.pass(.seconds(35))
        #expect(lossesCount(cluster) == before)
        cluster.stuckEnds = Set(
            cluster.peers.filter { $0.key.node == 2 || $0.value.node == 2 }.keys)
        cluster.pass(.seconds(12))
        _ = try cluster.post(1, "again", to: chat, by: anna, at: 2)
        #expect(try cluster.texts(of: chat, by: anna, at: 2) == ["again"])
    }

    @Test(
        "a node that has lost its links in a long pause returns, and does not doubt its clock",
        .needsOptimizer)
    func longPause() throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        // A finished node runs no loop iterations, and its events wait.
        cluster.nodes[2].isFinished = true
        cluster.pass(.seconds(20))
        cluster.nodes[2].isFinished = false
        cluster.pass(.seconds(5))
        #expect(cluster.serves(2))
        let doubtsClock = cluster.nodes[2].observations.contains {
            if case .clockOff = $0 { true } else { false }
        }
        #expect(!doubtsClock)
    }

    @Test(
        "the leader of g0 steps back while its links lose large packets, and returns",
        .needsOptimizer, arguments: [16, 2])
    func sickNode(smallClusterNodesMaximum: Int) throws {
        var cluster = try Cluster { $0.peering.smallClusterNodesMaximum = smallClusterNodesMaximum }
        let anna = try cluster.register("anna")
        let chat = try cluster.createDirect(anna, try cluster.register("bert"), at: 0)
        let sick = try #require(cluster.leader(of: GroupNumbers.coordination))
        let sound = cluster.nodes.indices.filter { $0 != sick }
        cluster.narrowLinks = Set(sound.map { [$0, sick] })
        _ = try cluster.begin(
            .postMessage(chat), cluster.draft(1, Self.long), by: anna, at: sick)
        cluster.pass(.seconds(20))
        for round in 0..<20 {
            #expect(!cluster.serves(sick))
            #expect(cluster.groups.allSatisfy { cluster.leader(of: $0.id) != sick })
            _ = try cluster.post(
                UInt64(2 + round), Self.long, to: chat, by: anna, at: sound[round % 2])
            cluster.pass(.seconds(1))
        }
        cluster.narrowLinks = []
        let isBack = cluster.run { $0.serves(sick) && $0.hasConverged }
        #expect(isBack)
    }

    /// Eight nodes that count as many, and those of them that vote in no group.
    private func largeCluster() throws -> (cluster: Cluster, learners: [Int]) {
        var cluster = try Cluster(8, shards: 1, replicas: 3) {
            $0.peering.smallClusterNodesMaximum = 2
        }
        let isLed = cluster.waitForLeaders()
        try #require(isLed)
        cluster.pass(.seconds(10))
        let voters = try cluster.groups.flatMap { try cluster.voters(of: $0.id) }
        let learners = cluster.nodes.indices.filter { !voters.contains(UInt16($0 + 1)) }
        try #require(learners.count == 3)
        return (cluster, learners)
    }

    @Test(
        "in a large cluster, a node that loses a link pings only the voters of its groups and g0",
        .needsOptimizer)
    func pingsPartners() throws {
        var (cluster, learners) = try largeCluster()
        let voter = try #require(cluster.leader(of: GroupNumbers.coordination))
        // A ping sticks in these links.
        cluster.narrowLinks = [[learners[0], voter], [learners[0], learners[1]]]
        cluster.kill(learners[2])
        cluster.pass(.seconds(2))
        #expect(Set(cluster.stuckEnds.compactMap { cluster.peers[$0]?.node }) == [voter])
    }

    @Test(
        "in a large cluster, a learner of g0 whose links lose large packets fences itself",
        .needsOptimizer)
    func sickLearner() throws {
        var (cluster, learners) = try largeCluster()
        let sick = learners[0]
        cluster.narrowLinks = Set(cluster.nodes.indices.map { [$0, sick] })
        // Only its links to another learner show the fault by themselves.
        let pair: Set<Int> = [sick, learners[1]]
        let ends = cluster.peers.filter { [$0.key.node, $0.value.node] == pair }
        cluster.stuckEnds = Set(ends.keys)
        cluster.pass(.seconds(30))
        #expect(cluster.nodes.indices.filter { !cluster.serves($0) } == [sick])
    }

    @Test("a detour carries a link that loses large packets", .needsOptimizer)
    func oneNarrowLink() throws {
        var cluster = try Cluster()
        cluster.narrowLinks = [[0, 1]]
        cluster.pass(.seconds(20))
        let anna = try cluster.register("anna")
        let chat = try cluster.createDirect(anna, try cluster.register("bert"), at: 0)
        let before = lossesCount(cluster)
        for round in 0..<15 {
            _ = try cluster.post(UInt64(1 + round), Self.long, to: chat, by: anna, at: round % 3)
            cluster.pass(.seconds(1))
        }
        #expect(lossesCount(cluster) == before)
    }
}
