import Base
import ClusterNode
import Testing

@Suite("The log of a graceful stop")
struct StopLogTests {
    @Test(arguments: 0..<3) func `does not warn that the node is fenced`(node: Int) throws {
        var cluster = try Cluster()
        let isLed = cluster.waitForLeaders()
        try #require(isLed)
        cluster.nodes[node].observations = []
        cluster.tell(node, .shutdownRequested)
        let isFinished = cluster.run { $0.nodes[node].isFinished }
        #expect(isFinished)
        let warns = cluster.nodes[node].observations.contains {
            if case .fenced = $0 { true } else { false }
        }
        #expect(!warns)
    }
}
