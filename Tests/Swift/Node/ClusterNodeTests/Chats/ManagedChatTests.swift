import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import Credentials
import HTTPWire
import Settings
import Testing

@Suite("An app's server manages its chats")
struct ManagedChatTests {
    private var cluster: Cluster
    private let anna: Person
    private let ben: Person

    init() throws {
        cluster = try Cluster(1, shards: 1)
        (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
    }

    @Test("a key attaches another chat's file only if it may read that chat")
    mutating func attachments() throws {
        let (first, second) = (
            try cluster.createGroup(anna, [], at: 0), try cluster.createGroup(ben, [], at: 0)
        )
        let file = try cluster.upload("map", by: anna)
        try cluster.send([file], number: 1, to: first, by: anna)
        let writer = try cluster.createKey("writer", may: [.chats, .write])
        let reader = try cluster.createKey("reader", may: [.chats, .write, .read])
        #expect(try cluster.send([file], number: 2, to: second, by: writer).status == 400)
        #expect(try cluster.status("GET /v1/attachments/\(file)", by: ben) == 404)
        #expect(try cluster.send([file], number: 3, to: second, by: reader).status == 201)
        #expect(try cluster.status("GET /v1/attachments/\(file)", by: ben) == 200)
        let own = try cluster.upload("invoice", by: writer)
        #expect(try cluster.send([own], number: 4, to: second, by: writer).status == 201)
    }

    @Test(
        "a key removes the files, messages and reactions of a user of any standing",
        arguments: ["PATCH /v1/users/me", "DELETE /v1/users/me"])
    mutating func offenders(call: String) throws {
        let key = try cluster.createKey("shop", may: [.write, .users])
        let chat = try cluster.createGroup(anna, [ben], at: 0)
        let (file, messages) = (try cluster.upload("map", by: ben), "/v1/chats/1/messages")
        _ = try cluster.post(1, "hello", to: chat, by: anna, at: 0)
        try cluster.send([file], number: 2, to: chat, by: ben)
        let forBen = key.acting(for: ben.user)
        let reaction = #"{"op":"react","seq":2,"emoji":"👍","on":true}"#
        try cluster.perform("POST \(messages)", reaction, by: forBen)
        try cluster.perform(call, #"{"disabled":true}"#, by: forBen)
        for _ in 0..<2 { try cluster.perform("DELETE /v1/attachments/\(file)", by: key) }
        #expect(try cluster.status("GET /v1/attachments/\(file)", by: anna) == 404)
        for count: Int64 in [2, 0] {
            let answer = try cluster.perform("DELETE \(messages)?from=2", by: key)
            #expect(answer == ["removed": .integer(count)])
        }
        let entries = try cluster.perform("GET \(messages)?only=messages", by: anna)["entries"]
        #expect(entries?.array?.map { $0["reactions"] ?? $0["deleted"] } == [nil, true])
        #expect(
            try cluster.audited().suffix(2) == [
                "shop u3: delete attachment \(file) of u2: done",
                "shop u3: delete messages of u2 in c1: removed 2",
            ])
    }

    @Test("a key names the chat and the sender by the app's ids, until it deletes the chat")
    mutating func externalIDs() throws {
        let key = try cluster.createKey("shop", may: [.chats, .write, .members, .users])
        try cluster.perform("POST /v1/users", #"{"external":"cleo"}"#, by: key)
        let order = #"{"kind":"group","members":["ext:cleo"],"external":"order"}"#
        try cluster.perform("POST /v1/chats", order, by: key)
        let forCleo = key.acting(for: UserID(4))
        try cluster.perform("POST /v1/chats/1/messages", #"{"text":"Spam"}"#, by: forCleo)
        let removal = "DELETE /v1/chats/ext:order/messages?from=ext:cleo"
        #expect(try cluster.perform(removal, by: key) == ["removed": 1])
        try cluster.perform("DELETE /v1/chats/1", by: key)
        #expect(try cluster.status("DELETE /v1/chats/1/messages?from=4", by: key) == 404)
    }

    @Test("a list of erasures deletes a key's message in a group without admins")
    mutating func erasures() throws {
        let key = try cluster.createKey("shop", may: [.chats, .write, .members])
        try cluster.perform("POST /v1/chats", #"{"kind":"group","members":["1"]}"#, by: key)
        try cluster.perform("POST /v1/chats/1/messages", #"{"text":"Shipped"}"#, by: key)
        let message = Erasure.deletedMessage(
            ChatID(1), SequenceNumber(2), notAfter: WallTime(milliseconds: 1 << 50))
        let order = AdminRoutes.applyErasure(ErasureOrder(message, isDryRun: false))
        let outcomes = try (1...2).map { _ in
            try ErasureResult.decode(try cluster.ask(order, at: 0).body).outcome
        }
        #expect(outcomes == [.applied, .unchanged])
    }

    @Test("the audit log has what a key changes as itself, and none of its messages")
    mutating func audit() throws {
        let key = try cluster.createKey("shop", may: [.chats, .write, .members])
        try cluster.perform("POST /v1/chats", #"{"kind":"group","members":["1"]}"#, by: key)
        try cluster.perform("POST /v1/chats/1/messages", #"{"text":"Shipped"}"#, by: key)
        try cluster.perform("PUT /v1/chats/1/members/1", #"{"role":"owner"}"#, by: key)
        #expect(
            try cluster.audited().suffix(2) == [
                "shop u3: POST /v1/chats: created chat 1",
                "shop u3: PUT /v1/chats/1/members/1 role=owner: done",
            ])
    }
}
