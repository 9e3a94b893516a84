import Base
import ChatWire
import ClusterNode
import HTTPWire
import Peering
import Replication
import Testing

@Suite("Pages at a follower")
struct LocalPageTests {
    private struct Scene {
        var cluster: Cluster
        let anna: Person
        let chat: ChatID
        let group: ReplicaGroupID
        let leader: Int
        let follower: Int

        init(_ started: Cluster) throws {
            var cluster = started
            let anna = try cluster.register("anna")
            let chat = try cluster.createGroup(anna, [], at: 0)
            _ = try cluster.post(1, "hi", to: chat, by: anna, at: 0)
            cluster.pass(.seconds(3))
            let group = cluster.group(of: chat)
            let leader = try #require(cluster.leader(of: group))
            let follower = try cluster.follower(of: group)
            cluster.watched = [.request]
            self.cluster = cluster
            self.anna = anna
            self.chat = chat
            self.group = group
            self.leader = leader
            self.follower = follower
        }

        /// The kinds of the group's requests between nodes since `cluster.seen` was emptied.
        func kinds() throws -> [RoutedRequest.Kind] {
            try cluster.seen.filter { $0.group == group }.map {
                try RoutedRequest(group: group, decoding: $0.body).kind
            }
        }

        /// Writes at the leader, and reads at the follower at once.
        mutating func readAfterWrite() throws -> (text: String?, kinds: [RoutedRequest.Kind]) {
            _ = try cluster.post(2, "new", to: chat, by: anna, at: leader)
            cluster.seen = []
            let texts = try cluster.texts(of: chat, by: anna, at: follower)
            return (texts.last, try kinds())
        }
    }

    /// The pages may coincide with the regular heartbeats, but not five times.
    @Test func `eight of one loop iteration share one question and two frames`() throws {
        var scene = try Scene(Cluster(3, shards: 1))
        var fewest = Int.max
        for _ in 0..<5 {
            scene.cluster.pass(.milliseconds(130))
            scene.cluster.counts = Cluster.Counts()
            scene.cluster.seen = []
            var sockets: [Socket] = []
            for _ in 0..<8 {
                let socket = try scene.cluster.begin(
                    .messages(scene.chat, .after(.zero), limit: 10), by: scene.anna,
                    at: scene.follower)
                sockets.append(socket)
            }
            _ = scene.cluster.run { cluster in
                sockets.allSatisfy { cluster.sent[$0.connection] != nil }
            }
            fewest = min(fewest, scene.cluster.counts.peerWrites)
            let statuses = try sockets.map { try scene.cluster.answer(on: $0)?.status }
            #expect(statuses == Array(repeating: 200, count: 8))
            #expect(try scene.kinds() == [.readIndex])
        }
        #expect(fewest == 2)
    }

    @Test func `show a write of whose commit the follower has not heard yet`() throws {
        var scene = try Scene(Cluster(3, shards: 1))
        let (text, kinds) = try scene.readAfterWrite()
        #expect(text == "new")
        #expect(kinds == [.readIndex])
    }

    @Test func `come from the leader if the follower lacks an entry`() throws {
        var scene = try Scene(Cluster(3, shards: 1))
        scene.cluster.withheldGroups[scene.follower] = scene.group
        let (text, kinds) = try scene.readAfterWrite()
        #expect(text == "new")
        #expect(kinds == [.readIndex, .query])
    }

    @Test func `come from the leader in the previous format`() throws {
        var plans = Cluster.plans(3, shards: 1)
        for node in plans.indices { plans[node].formats = .first ... .oldestServed }
        var cluster = try Cluster(plans: plans)
        cluster.waitForFormat(.oldestServed)
        var scene = try Scene(cluster)
        let (text, kinds) = try scene.readAfterWrite()
        #expect(text == "new")
        #expect(kinds == [.query])
    }
}
