import Base
import ChatWire
import ClusterNode
import HTTPWire
import TestSupport
import Testing

@Suite("A cluster that starts again")
struct RestartTimelineTests {
    private func sync(
        _ cluster: inout Cluster, _ person: Person, _ cursor: Bytes? = nil
    ) throws -> ConversationPage {
        let query: String = cursor?.text.map { "?cursor=\($0)" } ?? ""
        return try cluster.get(APIRoute("GET", Bytes("/v1/chats\(query)")), by: person, at: 0)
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
