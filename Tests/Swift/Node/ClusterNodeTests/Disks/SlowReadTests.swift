import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import Settings
import TestSupport
import Testing

@Suite("A node whose disk reads slowly")
struct SlowReadTests {
    private static let group = GroupNumbers.messages(of: ShardID(0))
    private static let slowRead = NodeEvent.diskProgressed(.slowRead(.seconds(1)))

    /// Each reading of these nodes takes a second. Users read only at the group's leader, so the
    /// other nodes have only their probes. Returns the leaders, one after the other.
    private func readSlowly(on nodes: [Int], seconds: Int, _ cluster: inout Cluster) -> [Int] {
        var leaders: [Int] = []
        for _ in 0..<seconds {
            for node in nodes { cluster.hang(.reading, on: node) }
            cluster.pass(.seconds(1))
            let leader = cluster.leader(of: Self.group)
            if let leader, leader != leaders.last { leaders.append(leader) }
            for node in nodes {
                if node == leader || cluster.nodes[node].hanging[.reading]?.isEmpty == false {
                    cluster.tell(node, Self.slowRead)
                }
                cluster.resume(.reading, on: node)
            }
        }
        return leaders
    }

    private func slowDisks(_ cluster: inout Cluster) throws -> [String] {
        for node in cluster.nodes.indices {
            cluster.nodes[node].instance?.beginMonitoring(pages: [], replicasCount: 3)
        }
        let overview = try Overview.decode(try cluster.ask(AdminRoutes.overview(), at: 1).body)
        return overview.problems.filter { $0.code == "disk_slow" }.map {
            "\($0.severity) \($0.what)"
        }
    }

    @Test(.needsOptimizer)
    func `gives its message groups away, and gets them back only when it is quick`() throws {
        var story = try HangingDiskTests.Story()
        let others = story.ledByFirst.filter { $0 != Self.group }
        let leaders = readSlowly(on: [0], seconds: 60, &story.cluster)
        #expect(leaders.count == 2 && story.ledByFirst == others)
        #expect(try slowDisks(&story.cluster) == ["warning n1: reads take 1000 ms"])

        let isBack = story.cluster.run(atMost: .seconds(30)) { $0.leader(of: Self.group) == 0 }
        #expect(isBack)
        #expect(try slowDisks(&story.cluster) == [])
    }

    @Test(.needsOptimizer) func `with all others: the group tries each voter once`() throws {
        var story = try HangingDiskTests.Story()
        let leaders = readSlowly(on: [0, 1, 2], seconds: 80, &story.cluster)
        #expect(leaders.sorted() == [0, 1, 2])
        #expect(try story.write() == 201)
    }

    @Test(.needsOptimizer) func `has the leader read parts`() throws {
        var story = try HangingDiskTests.Story()
        let content = Bytes([UInt8](repeating: 7, count: 5_000))
        let id = try story.cluster.upload(content, by: story.anna)
        try story.cluster.send([id], number: 99, to: story.chat, by: story.anna)
        story.cluster.tell(1, Self.slowRead)
        story.cluster.pass(.milliseconds(2_500))
        story.cluster.hang(.reading, on: 1)
        let socket = try story.cluster.begin(.attachment(id), by: story.anna, at: 1)
        story.cluster.pass(.milliseconds(100))
        #expect(try story.cluster.answer(on: socket)?.body == content)
    }
}
