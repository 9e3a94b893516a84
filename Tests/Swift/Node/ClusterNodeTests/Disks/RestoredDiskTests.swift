import AdminWire
import Base
import ClusterNode
import HTTPWire
import LogStorage
import Peering
import Raft
import Replication
import Settings
import TestSupport
import Testing

@Suite("A disk that was restored from an older image")
struct RestoredDiskTests {
    /// Three nodes, of which some are down and have disks without the last message.
    private func restored(_ nodes: [Int] = [1]) throws -> (Cluster, Person, ChatID) {
        var cluster = try Cluster(3)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        _ = try cluster.post(1, "in the image", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(2))
        let images = cluster.nodes.map(\.files)
        _ = try cluster.post(2, "later", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(2))
        for node in nodes {
            cluster.kill(node)
            cluster.nodes[node].files = images[node]
        }
        return (cluster, anna, chat)
    }

    private func replicas(_ cluster: Cluster, _ node: Int) -> [ReplicaID?] {
        cluster.groups.map { cluster.replica(of: $0.id, at: node) }
    }

    private func verdict(_ cluster: Cluster, _ node: Int) throws -> RollbackVerdict {
        let verdicts = cluster.nodes[node].observations.compactMap {
            if case .logHeldBack(let verdict) = $0 { verdict } else { nil }
        }
        return try #require(verdicts.last)
    }

    /// The second node has left its log, and is down.
    private func left() throws -> (Cluster, oldReplicas: [ReplicaID?]) {
        var (cluster, _, _) = try restored()
        try cluster.start(1)
        let old = replicas(cluster, 1)
        let isLeft = cluster.run { $0.nodes[1].wantsRestart }
        try #require(isLeft)
        cluster.kill(1)
        cluster.nodes[1].wantsRestart = false
        return (cluster, old)
    }

    @Test("is left before the node votes, and the node comes back with new replicas")
    func leaves() throws {
        var (cluster, anna, chat) = try restored()
        try cluster.start(1)
        let old = replicas(cluster, 1)
        let isNoticed = cluster.run { $0.nodes[1].wantsRestart }
        #expect(isNoticed)
        let votes = cluster.groups.compactMap { group in
            cluster.nodes[1].instance?.consensus(of: group.id)?.role
        }
        #expect(votes.allSatisfy { $0 == .follower })
        let names = cluster.nodes[1].files.keys
        #expect(names.contains(where: LeftFiles.contains))
        #expect(!names.contains { $0.text.hasPrefix("wal-") || $0.text.hasPrefix("snapshot-") })

        cluster.kill(1)
        try cluster.start(1)
        let isWhole = cluster.run(atMost: .seconds(40)) { cluster in
            !cluster.nodes[1].files.keys.contains(where: LeftFiles.contains)
        }
        #expect(isWhole, "the old files are removed once the node votes everywhere")
        #expect(zip(old, replicas(cluster, 1)).allSatisfy { $0 != $1 })
        #expect(try cluster.texts(of: chat, by: anna, at: 1) == ["in the image", "later"])
    }

    /// A starting node waits one second for its peers' reports, and their next regular reports may
    /// come just after that. So a peer answers the first report of a new process at once.
    @Test("is recognized at once although the first reports of its peers are lost", .needsOptimizer)
    func firstReportsLost() throws {
        var (cluster, _, _) = try restored()
        try cluster.start(1)
        var harmed: Set<ConnectionID> = []
        for _ in 0..<20 {
            for node in [1, 0, 2] { cluster.turn(node) }
            try cluster.nodes[1].inbox.removeAll { event in
                guard case .peerReceived(let connection, let bytes) = event else { return false }
                return try Self.hasLogReport(bytes) && harmed.insert(connection).inserted
            }
            cluster.now += Duration.milliseconds(5).nanoseconds
        }
        #expect(!harmed.isEmpty)
        #expect(try verdict(cluster, 1).witness != NodeID(2))
    }

    private static func hasLogReport(_ bytes: Bytes) throws -> Bool {
        var decoder = PeerFrameDecoder(formats: ClusterFormat.supported)
        decoder.append(bytes)
        guard let frame = try decoder.next(), frame.kind == .sections else { return false }
        return try PeerSection.decode(frame.payload).contains { $0.kind == .logReport }
    }

    @Test("is recognized by a peer that has restarted since", .needsOptimizer)
    func remembersOverRestarts() throws {
        var (cluster, _, _) = try restored()
        cluster.pass(.seconds(12))
        cluster.kill(0)
        cluster.kill(2)
        try cluster.start(0)
        try cluster.start(1)
        cluster.pass(.seconds(5))
        #expect(try verdict(cluster, 1).witness == NodeID(1))
        #expect(!cluster.nodes[1].wantsRestart, "no group has a majority without it")
        try cluster.start(2)
        let isLeft = cluster.run { $0.nodes[1].wantsRestart }
        #expect(isLeft)
    }

    @Test("changes nothing if the log is whole")
    func restart() throws {
        var (cluster, _, _) = try restored()
        cluster.kill(2)
        try cluster.start(2)
        cluster.pass(.seconds(5))
        #expect(!cluster.nodes[2].wantsRestart)
    }

    @Test(
        "is kept by a majority, also without the witness, until an operator says to use it",
        .needsOptimizer)
    func majority() throws {
        var (cluster, anna, chat) = try restored([0, 1])
        for node in 0..<2 { try cluster.start(node) }
        cluster.pass(.seconds(15))
        for node in 0..<3 { cluster.kill(node) }
        for node in 0..<2 {
            cluster.nodes[node].plan.keptLog = 999
            try cluster.start(node)
        }
        cluster.pass(.seconds(8))
        for node in 0..<2 {
            #expect(cluster.nodes[node].instance?.takesPart == false)
            #expect(!cluster.nodes[node].files.keys.contains(where: LeftFiles.contains))
            let number = try verdict(cluster, node).number
            let report = try StatusReport.decode(
                try cluster.ask(AdminRoutes.status(), at: node).body)
            #expect(report.node.obstacles.contains { $0.contains("--keep-log \(number) ") })
            cluster.nodes[node].plan.keptLog = number
        }
        // The second start has the option too.
        for _ in 0..<2 {
            for node in 0..<2 { try cluster.install(ClusterFormat.supported, at: node) }
            let serves = cluster.run(atMost: .seconds(30)) { $0.serves(0) && $0.serves(1) }
            #expect(serves)
            #expect(try cluster.texts(of: chat, by: anna, at: 1) == ["in the image"])
        }
        #expect(cluster.nodes[0].observations.count { $0 == .logKept } == 1)
    }

    @Test("is put back on an operator's word after it was left")
    func putBack() throws {
        var (cluster, old) = try left()
        for node in [0, 2] { cluster.kill(node) }
        try cluster.start(1)
        cluster.pass(.seconds(2))
        cluster.nodes[1].plan.keptLog = try verdict(cluster, 1).number
        try cluster.install(ClusterFormat.supported, at: 1)
        let takesPart = cluster.run { $0.nodes[1].instance?.takesPart == true }
        #expect(takesPart && replicas(cluster, 1) == old)
    }

    @Test("stays as it was left if the next process ends before its log has a number")
    func crashAfterLeaving() throws {
        var (cluster, _) = try left()
        func leftFiles() -> [Bytes] {
            cluster.nodes[1].files.filter { LeftFiles.contains($0.key) }.map(\.value)
        }
        let before = leftFiles()
        for node in [0, 2] { cluster.kill(node) }
        for _ in 0..<2 { try cluster.install(ClusterFormat.supported, at: 1) }
        cluster.pass(.seconds(2))
        let isUntouched = leftFiles() == before
        #expect(isUntouched && !cluster.nodes[1].wantsRestart)
    }
}
