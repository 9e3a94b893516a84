import AdminWire
import Base
import ChatTypes
import ChatWire
import ClusterNode
import HTTPWire
import Testing

@Suite("Exports and reports")
struct ExportTests {
    private var cluster: Cluster
    private let anna: Person
    private let ben: Person

    init() throws {
        var cluster = try Cluster(plans: Cluster.plans(1, shards: 2) { _ in })
        (anna, ben) = (try cluster.register("anna"), try cluster.register("ben"))
        self.cluster = cluster
    }

    private mutating func view(_ target: String, from offset: Int = 0) throws -> HTTPResponse {
        let query = ViewQuery(target, as: anna.user, offsetBytes: offset)
        return try cluster.ask(AdminRoutes.userView(query), at: 0)
    }

    @Test("the entries of a user come from all groups, also from chats that she has left")
    mutating func entries() throws {
        for number: UInt64 in 1...6 {
            let chat = try cluster.createGroup(ben, [anna], at: 0)
            _ = try cluster.post(number, "hers \(number)", to: chat, by: anna, at: 0)
            _ = try cluster.post(number, "his", to: chat, by: ben, at: 0)
            try cluster.perform("DELETE /v1/chats/\(chat.digits)/members/1", by: ben)
        }
        var (texts, cursor, pagesCount) = ([String](), EntriesCursor?.none, 0)
        repeat {
            let call = AdminRoutes.userEntries(EntriesQuery(of: anna.user, from: cursor))
            let page = try EntriesPage.decode(try cluster.ask(call, at: 0).body)
            texts += try page.entries.compactMap { try JSONValue.parse(Bytes($0))["text"]?.string }
            (cursor, pagesCount) = (page.next, pagesCount + 1)
        } while cursor != nil
        #expect(texts.sorted() == (1...6).map { "hers \($0)" })
        #expect(pagesCount == 2)
        let stray = EntriesQuery(of: anna.user, from: EntriesCursor(group: ReplicaGroupID(99)))
        #expect(try cluster.ask(AdminRoutes.userEntries(stray), at: 0).status == 400)
    }

    @Test("a view shows what a disabled user could read, and makes no other call")
    mutating func views() throws {
        let own = try cluster.upload("her map", by: anna)
        let foreign = try cluster.upload("his map", by: ben)
        _ = try cluster.ask(AdminRoutes.changeUser(.id(anna.user), AccountChange(.disable)), at: 0)
        #expect(try JSONValue.parse(try view("/v1/users/me").body)["name"]?.string == "anna")
        #expect(try view("/v1/attachments/\(own)", from: 4).body == "map")
        let end = try view("/v1/attachments/\(own)", from: 7)
        #expect(end.status == 200 && end.body.isEmpty)
        #expect(try view("/v1/attachments/\(foreign)").status == 204)
        for target in ["/v1/poll/1", "/v1/gateway", "/v1/nothing", ""] {
            #expect(try view(target).status == 400)
        }
    }

    @Test("a view answers each call of an export, also the list of chats")
    mutating func calls() throws {
        let chat = try cluster.createGroup(ben, [anna], at: 0)
        let rows = try JSONValue.parse(try view("/v1/chats?limit=100").body)["chats"]?.array
        #expect(rows?.map { $0["chat"]?.string } == [chat.digits])
        let page = "chats/\(chat.digits)/messages"
        for path in ["friends", "blocks", "users/me/data", "attachments?cursor=", page] {
            #expect(try view("/v1/" + path).status == 200, "\(path)")
        }
    }

    @Test("a report of an edit is about its message, and keeps that text")
    mutating func reportedEdit() throws {
        let chat = try cluster.createGroup(ben, [anna], at: 0)
        _ = try cluster.post(1, "fool", to: chat, by: ben, at: 0)
        let path = "/v1/chats/\(chat.digits)/messages"
        func report(_ seq: Int) throws -> String? {
            let body = #"{"chat":"\#(chat.digits)","seq":\#(seq),"reason":"abuse"}"#
            return try cluster.perform("POST /v1/reports", body, by: anna)["report"]?.string
        }
        #expect(try report(2) == "1")
        let id = try #require(try JSONValue.parse(cluster.draft(2, "a"))["client_id"]?.string)
        let edit = #"{"op":"edit","client_id":"\#(id)","seq":2,"text":"threat"}"#
        try cluster.perform("POST \(path)", edit, by: ben)
        #expect(try [report(3), report(2)] == ["2", "2"])
        try cluster.delete(2, in: chat, by: ben)
        let list = try ReportList.decode(try cluster.ask(AdminRoutes.reports(.init()), at: 0).body)
        #expect(list.reports.map { $0.entry?["text"]?.string } == ["threat", "fool"])
    }
}
