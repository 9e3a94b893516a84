import Base
import ClusterNode
import LogStorage
import Placement
import Raft
import Replication
import Settings
import TestSupport
import Testing

@Suite("A disk")
struct DiskLossTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))

    private func busy() throws -> (Cluster, Person, ChatID, [String]) {
        var cluster = try Cluster(3) {
            $0.replica.snapshotLogEntries = 8
            $0.replica.keptEntries = 0
        }
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        let texts = (1...12).map { "message \($0)" }
        for (number, text) in texts.enumerated() {
            _ = try cluster.post(UInt64(number + 1), text, to: chat, by: anna, at: 0)
        }
        cluster.pass(.milliseconds(500))
        return (cluster, anna, chat, texts)
    }

    /// `node` votes in all groups with other replicas than `before`, and all replicas agree.
    private func isWhole(
        _ cluster: inout Cluster, _ node: Int, _ before: [ReplicaGroupID: ReplicaID]
    ) -> Bool {
        cluster.run(atMost: .seconds(30)) { cluster in
            cluster.groups.allSatisfy { group in
                guard let leader = cluster.leader(of: group.id),
                    let raft = cluster.nodes[leader].instance?.consensus(of: group.id),
                    let replica = cluster.replica(of: group.id, at: node)
                else { return false }
                let member = RaftMember(node: NodeID(UInt16(node + 1)), replica: replica)
                return replica != before[group.id] && raft.configuration.voters.contains(member)
                    && raft.configuration.voters.count == 3 && !raft.configuration.isJoint
                    && raft.configuration.learners.isEmpty && cluster.agrees(on: group.id)
            }
        }
    }

    private func copies(_ cluster: Cluster, _ node: Int) -> [ReplicaGroupID: ReplicaID] {
        var copies: [ReplicaGroupID: ReplicaID] = [:]
        for group in cluster.groups { copies[group.id] = cluster.replica(of: group.id, at: node) }
        return copies
    }

    @Test(
        "that is empty gets new replicas, which replace the old ones", .needsOptimizer,
        arguments: 0..<3)
    func emptyDisk(_ node: Int) throws {
        var (cluster, anna, chat, texts) = try busy()
        let before = copies(cluster, node)
        #expect(before.count == cluster.groups.count)
        cluster.kill(node)
        cluster.nodes[node].files = SortedMap()
        try cluster.start(node)
        let isWhole = isWhole(&cluster, node, before)
        #expect(isWhole)
        #expect(try cluster.texts(of: chat, by: anna, at: node) == texts)
        #expect(cluster.nodes.allSatisfy { $0.halt == nil })
        // Its vote counts again, so another node may fail.
        cluster.kill((node + 1) % 3)
        let isLed = cluster.waitForLeaders()
        #expect(isLed)
    }

    @Test("keeps what it cannot replay until it is a voter again", arguments: ["snapshot", "wal"])
    func keptAfterDamage(_ kind: String) throws {
        var (cluster, _, _, _) = try busy()
        // Nodes save how far their peers' logs reach only after 10 s.
        cluster.pass(.seconds(11))
        for node in 0..<3 { cluster.kill(node) }
        // Each start adds a segment.
        for _ in 0..<5 {
            try cluster.start(1)
            cluster.kill(1)
        }
        let names = cluster.nodes[1].files.keys.filter {
            $0.text.hasPrefix("wal") || SnapshotFile.identify($0) != nil
        }
        for name in names where name.text.hasPrefix(kind) {
            cluster.nodes[1].files[name] = Bytes([UInt8](repeating: 0, count: 4_096))
        }
        for _ in 0..<2 {
            try cluster.start(1)
            cluster.pass(.seconds(2))
            cluster.kill(1)
        }
        let kept = cluster.nodes[1].files.keys
        for name in names { #expect(kept.contains { $0.text.hasSuffix(name.text) }, "\(name)") }
        for node in 0..<3 { try cluster.start(node) }
        if kind == "wal" {
            // Its peers remember more of the log, so it counts as rolled back.
            let isLeft = cluster.run { $0.nodes[1].wantsRestart }
            try #require(isLeft)
            cluster.kill(1)
            try cluster.start(1)
        }
        let isTidy = cluster.run(atMost: .seconds(30)) {
            !$0.nodes[1].files.keys.contains(where: LeftFiles.contains)
        }
        #expect(isTidy)
    }

    @Test("with damage inside its log is reported, and repaired from other nodes")
    func damagedLog() throws {
        var (cluster, anna, chat, texts) = try busy()
        let before = copies(cluster, 1)
        cluster.kill(1)
        let segment = try #require(
            cluster.nodes[1].files.keys.last {
                SegmentNames.isLogFile($0) && !$0.text.hasPrefix("spare")
            })
        var bytes = try #require(cluster.nodes[1].files[segment]?.array)
        for place in 2_048..<2_560 { bytes[place] = 0 }
        cluster.nodes[1].files[segment] = Bytes(bytes)
        try cluster.start(1)
        let damage = cluster.nodes[1].observations.compactMap {
            if case .damaged(let damage) = $0 { damage } else { nil }
        }
        // If the damage has hit the record that freed an older segment, that one is missed too.
        #expect(damage.map(\.file).contains(segment))
        let affected = damage.flatMap(\.affected)
        #expect(!affected.isEmpty)
        let isHealed = cluster.run(atMost: .seconds(30)) { cluster in
            cluster.groups.allSatisfy { group in
                cluster.agrees(on: group.id)
                    && (!affected.contains(group.id)
                        || cluster.replica(of: group.id, at: 1) != before[group.id])
            }
        }
        #expect(isHealed)
        #expect(try cluster.texts(of: chat, by: anna, at: 1) == texts)
    }

    @Test(
        "without a usable snapshot gets one from other nodes", .needsOptimizer,
        arguments: ["missing", "damaged"])
    func unusableSnapshot(_ how: String) throws {
        var (cluster, anna, chat, texts) = try busy()
        let before = copies(cluster, 2)
        cluster.kill(2)
        let file = try #require(
            cluster.nodes[2].files.keys.first { SnapshotFile.identify($0) != nil })
        let group = try #require(SnapshotFile.identify(file)).group
        if how == "missing" {
            cluster.nodes[2].files.removeValue(forKey: file)
        } else {
            var bytes = try #require(cluster.nodes[2].files[file]?.array)
            bytes[bytes.count - 1] ^= 1
            cluster.nodes[2].files[file] = Bytes(bytes)
        }
        try cluster.start(2)
        #expect(cluster.replica(of: group, at: 2) != before[group])
        let isHealed = cluster.run(atMost: .seconds(30)) { cluster in
            cluster.groups.allSatisfy { cluster.agrees(on: $0.id) }
                && cluster.nodes[2].instance?.applied(of: group) ?? .zero > .zero
        }
        #expect(isHealed)
        #expect(try cluster.texts(of: chat, by: anna, at: 2) == texts)
        for other in cluster.groups where other.id != group {
            #expect(cluster.replica(of: other.id, at: 2) == before[other.id])
        }
    }
}
