import AdminWire
import Base
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import TestSupport
import Testing

@Suite("Ids and cursors after a change of the leader")
struct RestartTimelineTests {
    private func sync(
        _ cluster: inout Cluster, _ person: Person, _ cursor: Bytes? = nil
    ) throws -> ConversationPage {
        let query: String = cursor?.text.map { "?cursor=\($0)" } ?? ""
        return try cluster.get(APIRoute("GET", Bytes("/v1/chats\(query)")), by: person, at: 0)
    }

    @Test("a transfer of the leadership skips no ids", .needsOptimizer)
    func transfer() throws {
        var cluster: Cluster = try Cluster()
        _ = cluster.waitForLeaders()
        let anna: Person = try cluster.register("anna")
        let group: ReplicaGroupID = GroupNumbers.membership
        let leader: Int = try #require(cluster.leader(of: group))
        let target: Int = (leader + 1) % 3
        #expect(try cluster.change(group, .transfer, UInt16(target + 1)) == "done")
        #expect(cluster.leader(of: group) == target)
        let ben: Person = try cluster.register("ben")
        #expect(ben.user.rawValue == anna.user.rawValue + 1)
    }

    @Test("ids jump, earlier ones stay, and no device is reset")
    func restart() throws {
        var cluster: Cluster = try Cluster(1, shards: 1, replicas: 1)
        _ = cluster.waitForLeaders()
        let anna: Person = try cluster.register("anna")
        var chat: ChatID = try cluster.createGroup(anna, [], at: 0)
        var user: UserID = anna.user
        let first: ConversationPage = try sync(&cluster, anna)
        var page: ConversationPage = first
        for name in ["bert", "cleo"] {
            cluster.pass(.seconds(2))
            cluster.kill(0)
            try cluster.start(0)
            _ = cluster.waitForLeaders()
            let serves: Bool = cluster.run { $0.serves(0) }
            try #require(serves)
            let next: Person = try cluster.register(name)
            let created: ChatID = try cluster.createGroup(anna, [next], at: 0)
            #expect(next.user.rawValue > user.rawValue + 1 && created.rawValue > chat.rawValue + 1)
            (user, chat) = (next.user, created)
            page = try sync(&cluster, anna, page.cursor)
            #expect(!page.isReset)
        }
        #expect(try !sync(&cluster, anna, first.cursor).isReset)
    }
}
