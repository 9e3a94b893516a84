import Base
import ClusterNode
import Testing

@Suite("Recorded clusters of old formats")
struct RecordedClusterTests {
    @Test("each node serves the list of its recording", arguments: RecordedCluster.all)
    func serves(recording: RecordedCluster) throws {
        let list: RecordedCluster.List = try recording.list()
        var cluster: Cluster = try recording.started()
        cluster.waitForFormat(recording.format == .first ? .newest : recording.newestFormat)
        cluster.pass(.seconds(2))
        for node in cluster.nodes.indices {
            try cluster.expectServes(list.acknowledged, optional: list.uncommitted, at: node)
        }
        cluster.expectNoDamage()
    }
}
