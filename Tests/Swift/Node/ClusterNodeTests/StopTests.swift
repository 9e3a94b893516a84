import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import Raft
import Settings
import Testing

@Suite("A graceful stop")
struct StopTests {
    @Test("asks clients to leave, and ends when their time is over")
    func drains() throws {
        var cluster = try Cluster { $0.drainTimeout = .seconds(2) }
        let anna = try cluster.register("anna")
        var phone = try Phone(anna, at: 1, in: &cluster)
        cluster.tell(1, .shutdownRequested)
        cluster.settle()
        try phone.read(&cluster)
        let reasons = phone.frames.compactMap { frame -> Goaway.Reason? in
            guard case .goaway(let goaway) = frame else { return nil }
            return goaway.reason
        }
        #expect(reasons.count == 1)
        #expect(!cluster.nodes[1].isFinished)
        cluster.pass(.milliseconds(1_900))
        #expect(!cluster.nodes[1].isFinished)
        cluster.pass(.milliseconds(200))
        #expect(cluster.nodes[1].isFinished)
        #expect(cluster.nodes[1].halt == nil)
    }

    @Test("of a node without a successor leaves its tree readable")
    func readsTree() throws {
        var cluster = try Cluster(1)
        let anna = try cluster.register("anna")
        _ = try Phone(anna, at: 0, in: &cluster)
        cluster.tell(0, .shutdownRequested)
        cluster.settle()
        #expect(try cluster.ask(AdminRoutes.sessions(), at: 0).status == 200)
    }

    @Test("keeps snapshots, so that the next start has no log to apply")
    func keepsSnapshots() throws {
        var cluster = try Cluster(shards: 1)
        for number in 1...20 { _ = try cluster.register("person\(number)") }
        cluster.tell(2, .shutdownRequested)
        let isFinished = cluster.run { $0.nodes[2].isFinished }
        #expect(isFinished)
        cluster.kill(2)
        cluster.nodes[2].isFinished = false
        cluster.nodes[2].observations = []
        try cluster.start(2)
        let entries = cluster.nodes[2].observations.compactMap { observation -> Int? in
            guard case .recovered(GroupNumbers.membership, _, let snapshot, let last) = observation
            else { return nil }
            return (snapshot ?? .zero).distance(to: last)
        }
        #expect(entries.count == 1)
        #expect(entries[0] < 5)
    }

    @Test("leaves every group with a leader on another node")
    func transfersLeaderships() throws {
        var cluster = try Cluster { $0.drainTimeout = .milliseconds(500) }
        let anna = try cluster.register("anna")
        let bert = try cluster.register("bert")
        let chat = try cluster.createDirect(anna, bert, at: 0)
        let leader = try #require(cluster.leader(of: cluster.group(of: chat)))
        cluster.tell(leader, .shutdownRequested)
        let isFinished = cluster.run { $0.nodes[leader].isFinished }
        #expect(isFinished)
        cluster.kill(leader)
        let node = (leader + 1) % 3
        _ = try cluster.post(1, "after", to: chat, by: anna, at: node)
        cluster.nodes[leader].isFinished = false
        try cluster.start(leader)
        let texts = try cluster.texts(of: chat, by: bert, at: leader)
        #expect(texts == ["after"])
    }
}
