import Base
import ChatWire
import HTTPWire
import Testing

@Suite("Lists, search and recipients across groups")
struct ListTests {
    /// The last node has no replica of any chat or account.
    private var cluster: Cluster
    private let anna: Person
    private let ben: Person
    private let cleo: Person

    init() throws {
        cluster = try Cluster(4, shards: 4, replicas: 3)
        (anna, ben, cleo) = (
            try cluster.register("anna"), try cluster.register("ben"), try cluster.register("cleo")
        )
    }

    @Test mutating func `a list brings its people, and totals without muted and archived chats`()
        throws
    {
        var chats = try (0..<5).map { _ in try cluster.createGroup(anna, [ben, cleo], at: 0) }
        chats.append(try cluster.createDirect(anna, ben, at: 0))
        for chat in chats + chats {
            var draft = try MessageDraft(decoding: cluster.draft(UInt64(cluster.now), "hi"))
            draft.mentionsAll = true
            let _: SendReceipt = try cluster.get(
                .postMessage(chat), draft.encoded(), by: anna, at: 0)
            cluster.pass(.milliseconds(5))
        }
        for (chat, body) in zip(
            chats,
            [#"{"archived":true}"#, #"{"muted_until":9000000000000}"#, #"{"muted_until":1}"#])
        {
            try cluster.perform("PUT /v1/chats/\(chat.digits)/settings", body, by: ben)
        }
        try cluster.perform("POST /v1/chats/\(chats[4].digits)/accept", by: cleo)
        let page: ConversationPage = try cluster.get(.chats(cursor: nil, limit: 2), by: ben, at: 3)
        #expect(page.chats.map(\.users) == [[anna.user], [anna.user, cleo.user]])
        #expect(
            page.chats.map(\.mentions) == [2, 2] && page.chats.map(\.membersCount) == [nil, 3])
        #expect(page.people.map(\.name) == ["anna", "cleo"])
        #expect(page.unreadTotal == 8 && page.unreadChats == 4)
        #expect(try cluster.perform("GET /v1/chats/1", by: anna)["role"] == "owner")
    }

    @Test mutating func `a search pages through all groups, the newest first`() throws {
        let chats = try (0..<7).map { _ in try cluster.createGroup(anna, [ben], at: 0) }
        let texts = (0..<70).map { "ferry \($0)" }
        for (number, text) in texts.enumerated() {
            _ = try cluster.post(UInt64(number), text, to: chats[number % 7], by: anna, at: 0)
            cluster.pass(.milliseconds(5))
        }
        var (found, cursor): ([[String?]], String?) = ([], "")
        while let next = cursor {
            let page = try SearchAnswer(
                decoding: cluster.perform("GET /v1/search?q=Ferry&cursor=" + next, by: ben, at: 3))
            #expect(page.people.map(\.name) == ["anna"])
            found.append(page.entries.map { $0.text?.text })
            cursor = page.cursor
        }
        #expect(Array(found.joined()) == texts.reversed() && found.first?.count == 30)
        #expect(try cluster.perform("GET /v1/search?q=ferry", by: cleo)["entries"] == [])
        for query in ["", "q=...", "q=a&cursor=x", "q=a&chat=b"] {
            #expect(
                try cluster.call(APIRoute("GET", Bytes("/v1/search?" + query)), by: ben, at: 0)
                    .status == 400)
        }
    }

    @Test(arguments: [0, 3])
    mutating func `members who have blocked the sender are not named as offline`(node: Int) throws {
        let chat = try cluster.createGroup(anna, [ben, cleo], at: 0)
        for person in [ben, cleo] {
            try cluster.perform("POST /v1/chats/\(chat.digits)/accept", by: person)
        }
        cluster.pass(.milliseconds(100))
        #expect(
            try cluster.post(1, "hi", to: chat, by: anna, at: node).offline == [
                ben.user, cleo.user,
            ])
        try cluster.perform("PUT /v1/blocks/\(anna.user.digits)", by: ben)
        cluster.pass(.milliseconds(100))
        #expect(try cluster.post(2, "hi", to: chat, by: anna, at: node).offline == [cleo.user])
        // Chats go on without the membership group.
        cluster.heldGroups = [ReplicaGroupID(1)]
        cluster.pass(.seconds(2))
        #expect(
            try cluster.post(3, "hi", to: chat, by: anna, at: node).offline
                == (node == 0 ? [cleo.user] : []))
    }

    @Test mutating func `a new member gets no digest of an earlier entry`() throws {
        try cluster.perform(
            "POST /v1/chats", #"{"kind":"group","members":["2"],"history":"joined"}"#, by: anna)
        let first = try cluster.perform("GET /v1/chats/1/messages", by: anna)
        try cluster.perform("PUT /v1/chats/1/members/3", "{}", by: anna)
        let digest = try #require(first["entries"]?.array?.last?["digest"]?.string)
        let page = try cluster.perform("GET /v1/chats/1/messages", by: cleo)
        #expect(page["entries"]?.array?.count == 1)
        #expect(page.encoded().text?.contains(digest) == false)
    }

    @Test mutating func `a call with the same key creates one group`() throws {
        var phone = try Phone(anna, at: 0, in: &cluster)
        var call = CallFrame(
            id: .number(2), method: "POST", target: "/v1/chats",
            body: ["kind": "group", "members": ["2"]])
        call.key = "once"
        for _ in 0..<2 { phone.say(.call(call), in: &cluster) }
        cluster.pass(.seconds(1))
        #expect(try cluster.perform("GET /v1/chats", by: anna)["chats"]?.array?.count == 1)
    }

    @Test mutating func `a page is full although one group has all the newest chats`() throws {
        let chats = try (0..<80).map { _ in try cluster.createGroup(anna, [ben], at: 0) }
        let busy = chats.filter { cluster.group(of: $0) == cluster.group(of: chats[0]) }
        cluster.pass(.seconds(1))
        for chat in busy { _ = try cluster.post(1, "hi", to: chat, by: anna, at: 0) }
        let page: ConversationPage = try cluster.get(
            .chats(cursor: nil, limit: busy.count), by: ben, at: 0)
        #expect(busy.count > 12 && page.chats.map(\.chat) == busy.reversed())
        #expect(page.unreadTotal == UInt64(busy.count))
    }
}
