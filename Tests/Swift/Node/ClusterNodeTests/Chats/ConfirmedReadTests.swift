import Base
import ClusterNode
import Peering
import Replication
import Testing

@Suite("A lone page at a follower")
struct ConfirmedReadTests {
    /// Reads five pages, and returns the fewest frames that one took, and the last page's queries.
    /// A page may coincide with the regular heartbeats, but not all five do.
    private func readPages(in cluster: inout Cluster) throws -> (Int, [RoutedRequest]) {
        let anna = try cluster.register("anna")
        let chat = try cluster.createGroup(anna, [], at: 0)
        _ = try cluster.post(1, "hi", to: chat, by: anna, at: 0)
        cluster.pass(.seconds(3))
        let group = cluster.group(of: chat)
        let follower = try cluster.follower(of: group)
        cluster.watched = [.request]
        var fewest = Int.max
        for _ in 0..<5 {
            cluster.pass(.milliseconds(130))
            cluster.counts = Cluster.Counts()
            cluster.seen = []
            let texts = try cluster.texts(of: chat, by: anna, at: follower)
            #expect(texts.last == "hi")
            fewest = min(fewest, cluster.counts.peerWrites)
        }
        let sections = cluster.seen.filter { $0.group == group }
        return (fewest, try sections.map { try RoutedRequest(group: group, decoding: $0.body) })
    }

    @Test("takes two frames: the query and its answer")
    func twoFrames() throws {
        var cluster = try Cluster(3, shards: 1)
        let (frames, queries) = try readPages(in: &cluster)
        #expect(frames == 2)
        let areConfirmed: [Bool] = queries.map { $0.confirmation != nil }
        #expect(areConfirmed == [true])
    }

    @Test("has no confirmation in the previous format, and takes a round of two frames more")
    func previousFormat() throws {
        var plans = Cluster.plans(3, shards: 1)
        for node in plans.indices { plans[node].formats = .first ... .oldestServed }
        var cluster = try Cluster(plans: plans)
        cluster.waitForFormat(.oldestServed)
        let (frames, queries) = try readPages(in: &cluster)
        #expect(frames == 4)
        let areConfirmed: [Bool] = queries.map { $0.confirmation != nil }
        #expect(areConfirmed == [false])
    }
}
