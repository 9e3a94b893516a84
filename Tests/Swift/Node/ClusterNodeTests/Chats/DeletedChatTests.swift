import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import Placement
import Settings
import TestSupport
import Testing

@Suite("Deleting a chat on a cluster")
struct DeletedChatTests {
    private func status(_ route: APIRoute, by person: Person, in cluster: inout Cluster) throws
        -> Int
    {
        try cluster.call(route, by: person, at: 0).status
    }

    @Test("ends its files and its picture, but not a file that another chat has")
    func files() throws {
        var cluster = try Cluster(1, shards: 2)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let chat = try cluster.createGroup(anna, [ben], at: 0)
        let other = try cluster.createDirect(anna, ben, at: 0)
        let (own, picture) = (
            try cluster.upload("secret file", by: anna), try cluster.upload("secret face", by: anna)
        )
        let shared = try cluster.upload("shared file", by: anna)
        try cluster.send([own, shared], number: 1, to: chat, by: anna)
        try cluster.send([shared], number: 2, to: other, by: anna)
        try cluster.perform(
            "PATCH /v1/chats/\(chat.digits)", #"{"avatar":"\#(picture)"}"#, by: anna)
        cluster.pass(.seconds(1))
        try cluster.perform("DELETE /v1/chats/\(chat.digits)", by: anna)
        #expect(try cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
        for seconds in [0, 6] {
            cluster.runMaintenance(seconds: seconds)
            for person in [anna, ben] {
                let found = try [own, picture, shared].map {
                    try status(.attachment($0), by: person, in: &cluster)
                }
                #expect(found == [404, 404, 200])
            }
        }
        #expect(cluster.files(with: "secret") == [])
    }

    @Test("takes its title off a node without message groups at the purge", .needsOptimizer)
    func membershipLog() throws {
        var cluster = try Cluster(4, shards: 1, replicas: 3) { $0.replica.keptEntries = 0 }
        let anna = try cluster.register("anna")
        #expect(try cluster.change(GroupNumbers.membership, .addLearner, 4) == "done")
        cluster.pass(.seconds(1))
        #expect(try cluster.change(GroupNumbers.membership, .promote, 4) == "done")
        let body = #"{"kind":"group","members":[],"title":"secret title"}"#
        let chat = try #require(
            try cluster.perform("POST /v1/chats", body, by: anna)["chat"]?.string)
        try cluster.perform("DELETE /v1/chats/\(chat)", by: anna)
        cluster.runMaintenance(seconds: 2)
        #expect(cluster.files(with: "secret title").count >= 4)
        #expect(try cluster.ask(AdminRoutes.purge(), at: 0).status == 200)
        cluster.runMaintenance(seconds: 8)
        #expect(cluster.files(with: "secret title") == [])
    }

    @Test("by the operator may be repeated, and is in the audit log like that by an owner")
    func byOperator() throws {
        var cluster = try Cluster(1, shards: 1)
        let (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        let direct = try cluster.createDirect(anna, ben, at: 0)
        let group = try cluster.createGroup(anna, [ben], at: 0)
        try cluster.perform("DELETE /v1/chats/\(group.digits)", by: anna)
        let outcomes = try [direct, direct, group, ChatID(99)].map {
            try ErasureResult.decode(try cluster.ask(AdminRoutes.deleteChat($0), at: 0).body)
                .outcome
        }
        #expect(outcomes == [.applied, .unchanged, .unchanged, .absent])
        cluster.pass(.seconds(2))
        let log = try cluster.ask(AdminRoutes.audit(AuditQuery()), at: 0).body.text ?? ""
        #expect(log.contains("delete chat \(direct)"))
        #expect(log.contains("DELETE /v1/chats/\(group.digits)"))
    }
}
