import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Settings
import Testing

@Suite struct HTTPTests {
    let user = Rig.user(0)
    var token: String { Rig.token(user) }

    // MARK: - Refusals

    struct Refused: Sendable, CustomTestStringConvertible {
        let what: String
        let method: HTTPMethod
        let target: String
        var body = ""
        let status: Int
        let code: ErrorCode

        var testDescription: String { what }
    }

    @Test(arguments: [
        Refused(
            what: "no operation", method: .get, target: "/v1/enemies", status: 404,
            code: .unknownOperation),
        Refused(
            what: "no page", method: .get, target: "/index.php", status: 404,
            code: .unknownOperation),
        Refused(
            what: "a limit that is no number", method: .get, target: "/v1/chats?limit=x",
            status: 400, code: .invalidField),
        Refused(
            what: "two anchors", method: .get, target: "/v1/chats/1/messages?after=1&before=2",
            status: 400, code: .invalidField),
        Refused(
            what: "an id that is none", method: .get, target: "/v1/chats/x/members",
            status: 404, code: .notFound),
        Refused(
            what: "not JSON", method: .post, target: "/v1/chats", body: "{", status: 400,
            code: .malformed),
        Refused(
            what: "a chat with oneself", method: .post, target: "/v1/chats",
            body: #"{"kind":"direct","user":"\#(Rig.user(0).rawValue)"}"#, status: 400,
            code: .invalidField),
        Refused(
            what: "a client id that is no UUID version 7", method: .post,
            target: "/v1/chats/1/messages", body: #"{"client_id":"1","text":"x"}"#, status: 400,
            code: .invalidField),
        Refused(
            what: "a text that is too long", method: .post, target: "/v1/chats/1/messages",
            body: """
                {"client_id":"\(clientID)","text":"\(String(repeating: "x", count: 100_001))"}
                """, status: 413, code: .tooLong),
    ])
    func `invalid requests are refused without a request to a group`(refused: Refused) throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(
            refused.method, refused.target, body: refused.body, token: token, on: client)
        let response = try #require(try rig.response(on: client))
        #expect(response.status == refused.status)
        #expect(try ErrorReport(decoding: response.body).code == refused.code)
        #expect(rig.asked.isEmpty)
        #expect(!rig.closed.contains(client))
    }

    @Test(arguments: [
        "/v1/gateway", "/v1/chats", "/v1/chats/1/members", "/v1/chats/x/members",
        "/v1/chats/1/messages?limit=x", "/v1/users?name=a",
    ])
    func `without a valid token the only answer is 401`(target: String) throws {
        let expired = Rig.token(user, expires: Rig.wallStart)
        let tokens = [(nil, ErrorCode.unauthenticated), ("x", .unauthenticated)]
        for (token, code) in tokens + [(expired, .tokenExpired)] {
            var rig = Rig()
            let client = rig.connect()
            try rig.request(.get, target, token: token, on: client)
            let response = try #require(try rig.response(on: client))
            #expect(response.status == 401)
            #expect(try ErrorReport(decoding: response.body).code == code)
            #expect(rig.asked.isEmpty)
        }
    }

    @Test(arguments: [
        ("GET / HTTP/1.1\r\n\r\n", 400),
        ("GET / HTTP/1.1\nHost: a\n\n", 400),
        (
            "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n"
                + "Transfer-Encoding: chunked\r\n\r\n", 400
        ),
        ("GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n", 400),
        ("GET /\(String(repeating: "x", count: 9_000)) HTTP/1.1\r\nHost: a\r\n\r\n", 414),
        ("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9999999\r\n\r\n", 413),
        ("GET / HTTP/3.0\r\nHost: a\r\n\r\n", 505),
    ])
    func `ambiguous HTTP is refused and the connection closed`(text: String, status: Int) throws {
        var rig = Rig()
        let client = rig.connect()
        rig.receive(Bytes(text), on: client)
        let response = try #require(try rig.response(on: client))
        #expect(response.status == status)
        #expect(!response.keepAlive)
        #expect(rig.closed.contains(client))
        rig.receive("GET / HTTP/1.1\r\nHost: a\r\n\r\n", on: client)
        #expect(rig.takeSent(on: client).isEmpty)
    }

    struct Failure: Sendable {
        let failure: GatewayFailure
        let status: Int
        let code: ErrorCode
    }

    @Test(arguments: [
        Failure(failure: .noQuorum, status: 503, code: .noQuorum),
        Failure(failure: .overloaded, status: 503, code: .overloaded),
        Failure(failure: .notReady, status: 503, code: .notReady),
        Failure(failure: .timeout, status: 504, code: .timeout),
    ])
    func `a failure is reported as an error with advice to retry`(failure: Failure) throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(
            .post, "/v1/chats/4/messages", body: #"{"client_id":"\#(clientID)","text":"hi"}"#,
            token: token, on: client)
        rig.answer(.failed(failure.failure))
        let response = try #require(try rig.response(on: client))
        #expect(response.status == failure.status)
        #expect(response.headers["Retry-After"] == "1")
        let report = try ErrorReport(decoding: response.body)
        #expect(report.code == failure.code)
        #expect(report.code.retry == .same)
    }

    @Test func `a chat without the user and a chat that does not exist get the same error`() throws
    {
        var rig = Rig()
        let client = rig.connect()
        for target in ["/v1/chats/4/messages", "/v1/chats/4/members"] {
            try rig.request(.get, target, token: token, on: client)
            rig.answer(.page(.refused(.notFound)))
            #expect(try rig.response(on: client)?.status == 404)
        }
    }

    // MARK: - Operations

    @Test(arguments: [false, true])
    func `the parts of an upload wait only after a message`(hasMessage: Bool) throws {
        var rig = Rig()
        let client = rig.connect()
        if hasMessage {
            let body = #"{"client_id":"\#(clientID)","text":"hi"}"#
            try rig.request(.post, "/v1/chats/4/messages", body: body, token: token, on: client)
            let posted = Posted(
                seq: SequenceNumber(3), ord: 2, time: WallTime(milliseconds: 77),
                isDuplicate: false, recipients: [])
            rig.answer(.message(.posted(posted)))
        }
        try rig.request(
            .put, "/v1/attachments/\(AttachmentID(from: 1, for: user).text)?offset=0",
            body: String(repeating: "x", count: 600_000), token: token, on: client)
        try #require(rig.asked.count == 1)
        rig.answer(.message(.stored(bytesCount: 300_000)))
        #expect(rig.asked.count == (hasMessage ? 0 : 1))
        rig.pass(.milliseconds(100))
        #expect(rig.asked.count == 1)
    }

    @Test func `a message is answered when it is committed, and a repeat with the first answer`()
        throws
    {
        var rig = Rig()
        let client = rig.connect()
        for isDuplicate in [false, true] {
            try rig.request(
                .post, "/v1/chats/4/messages",
                body: #"{"client_id":"\#(clientID)","text":"hi","seen":2}"#, token: token,
                on: client)
            let id = try #require(ClientMessageID(clientID))
            let post = Post(
                chat: ChatID(4), sender: user, clientID: id, body: MessageBody(text: "hi"),
                seen: SequenceNumber(2))
            #expect(rig.asked.map(\.question) == [.command(.post(post), chat: ChatID(4))])
            #expect(rig.takeSent(on: client).isEmpty)
            rig.answer(
                .message(
                    .posted(
                        Posted(
                            seq: SequenceNumber(3), ord: 2, time: WallTime(milliseconds: 77),
                            isDuplicate: isDuplicate, recipients: []))))
            let response = try #require(try rig.response(on: client))
            #expect(response.status == (isDuplicate ? 200 : 201))
            let receipt = try SendReceipt(decoding: response.body)
            #expect(receipt.seq == SequenceNumber(3))
            #expect(receipt.isDuplicate == isDuplicate)
        }
    }

    @Test func `a new chat is answered with 201, an existing one with 200 and its head`() throws {
        var rig = Rig()
        let client = rig.connect()
        let other = Rig.user(1)
        let body = #"{"kind":"direct","user":"\#(other.rawValue)"}"#
        try rig.request(.post, "/v1/chats", body: body, token: token, on: client)
        #expect(
            rig.asked.map(\.question) == [
                .decide(.privacy(.createDirect(actor: user, other: other)))
            ])
        rig.answer(
            .membership(
                .settled(chat: ChatID(8), version: 1, seq: SequenceNumber(1), isNew: true)))
        let new = try #require(try rig.response(on: client))
        #expect(new.status == 201)
        #expect(new.body == #"{"chat":"8","seq":1}"#)

        try rig.request(.post, "/v1/chats", body: body, token: token, on: client)
        rig.answer(
            .membership(
                .settled(chat: ChatID(8), version: 1, seq: SequenceNumber(1), isNew: false)))
        rig.answer(.page(.page(entries: [], head: SequenceNumber(12))))
        let found = try #require(try rig.response(on: client))
        #expect(found.status == 200)
        #expect(found.body == #"{"chat":"8","seq":12}"#)
    }

    @Test func `a group request contains the members, the history setting and the idempotency key`()
        throws
    {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(
            .post, "/v1/chats",
            body: #"{"kind":"group","title":"T","members":["9","8","9"],"history":"joined"}"#,
            token: token, headers: [("Idempotency-Key", "k1")], on: client)
        let group = CreateGroup(
            actor: user, title: "T", members: [UserID(8), UserID(9)], history: .joined,
            key: "k1")
        #expect(rig.asked.map(\.question) == [.decide(.privacy(.createGroup(group)))])
    }

    @Test func `members are changed and listed`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(
            .put, "/v1/chats/4/members/9", body: #"{"role":"admin"}"#, token: token, on: client)
        #expect(
            rig.asked.map(\.question) == [
                .decide(
                    .privacy(
                        .setMember(
                            actor: user, chat: ChatID(4), user: UserID(9), role: .admin,
                            mayAdd: true)))
            ])
        rig.answer(
            .membership(
                .settled(chat: ChatID(4), version: 6, seq: SequenceNumber(30), isNew: false)))
        #expect(
            try rig.response(on: client)?.body == #"{"seq":30,"members_version":6}"#)
        try rig.request(.delete, "/v1/chats/4/members/9", token: token, on: client)
        rig.answer(.membership(.refused(.notMember)))
        #expect(try rig.response(on: client)?.status == 409)
        try rig.request(.get, "/v1/chats/4/members", token: token, on: client)
        rig.answer(.page(.members(version: 6, [ChatMember(user: user, role: .owner)])))
        let list = try #require(try rig.response(on: client))
        #expect(try MembersAnswer(decoding: list.body).members.map(\.role) == [.owner])
    }

    @Test func `marks are answered when they are committed, and only for members`() throws {
        var rig = Rig()
        let client = rig.connect()
        let (target, body) = ("/v1/chats/4/marks", #"{"delivered":9,"read":7}"#)
        let mark = Mark(
            chat: ChatID(4), user: user, delivered: SequenceNumber(9), read: SequenceNumber(7))
        try rig.request(.put, target, body: body, token: token, on: client)
        #expect(rig.asked.map(\.question) == [.command(.mark([mark]), chat: ChatID(4))])
        #expect(try rig.response(on: client) == nil)
        rig.answer(.message(.marked))
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 204)
        #expect(response.body.isEmpty)
        try rig.request(.put, target, body: body, token: token, on: client)
        rig.answer(.message(.refused(.notFound)))
        #expect(try rig.response(on: client)?.status == 404)
    }

    @Test(arguments: [
        ("{}", "read"), (#"{"read":null}"#, "read"), (#"{"read":-1}"#, "read"),
        (#"{"read":"7"}"#, "read"), (#"{"read":7,"delivered":true}"#, "delivered"),
    ])
    func `marks without a valid position name the field`(body: String, field: String) throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.put, "/v1/chats/4/marks", body: body, token: token, on: client)
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 400)
        #expect(try ErrorReport(decoding: response.body).field == field)
        #expect(rig.asked.isEmpty)
    }

    @Test func `receipts list the positions of the other members`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.get, "/v1/chats/4/receipts", token: token, on: client)
        let query = MessageQuery.positions(chat: ChatID(4), user: user)
        #expect(rig.asked.map(\.question) == [.query(query, chat: ChatID(4))])
        let positions = MemberPositions(
            user: UserID(9), delivered: SequenceNumber(8), read: SequenceNumber(3))
        rig.answer(.page(.positions([positions])))
        rig.answer(.found(.withheld([[]], privateReaders: [])))
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 200)
        #expect(response.body == #"{"receipts":[{"user":"9","delivered":8,"read":3}]}"#)
        #expect(try ReceiptsAnswer(decoding: response.body).encoded() == response.body)
        try rig.request(.get, "/v1/chats/4/receipts", token: token, on: client)
        rig.answer(.page(.refused(.notFound)))
        #expect(try rig.response(on: client)?.status == 404)
    }

    @Test func `a page contains whole entries and the head`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(
            .get, "/v1/chats/4/messages?after=1&limit=2", token: token, on: client)
        let query = MessageQuery.page(
            chat: ChatID(4), user: user, anchor: .after(SequenceNumber(1)), limit: 2)
        #expect(rig.asked.map(\.question) == [.query(query, chat: ChatID(4))])
        let long = String(repeating: "y", count: 40_000)
        rig.answer(
            .page(
                .page(
                    entries: [entry(2, from: user, "x"), entry(3, from: user, long)].map(
                        EncodedEntry.init),
                    head: SequenceNumber(7))))
        let response = try #require(try rig.response(on: client))
        let page = try EntryPage(decoding: response.body)
        #expect(page.head == SequenceNumber(7))
        #expect(page.entries.map(\.text?.count) == [1, 40_000])
        #expect(page.entries.map(\.digest) == [6, 9])
    }

    @Test func `a chat and the own account are shown, other chats are not found`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.get, "/v1/chats/4", token: token, on: client)
        let query = MessageQuery.shownRow(chat: ChatID(4), user: user, cleared: .zero)
        #expect(rig.asked.map(\.question) == [.query(query, chat: ChatID(4))])
        let head = ChatHead(
            chat: ChatID(4), kind: .group, title: "T", head: SequenceNumber(9), ord: 7,
            read: SequenceNumber(3), unread: 2, last: entry(9, from: user, "x"),
            membersVersion: 5)
        rig.answer(.page(.list(index: .zero, [head], isDone: true)))
        #expect(rig.asked.map(\.question) == [.lookUp(.settings(of: user, ChatID(4)))])
        var settings = ChatSettings()
        settings.isPinned = true
        rig.answerSettings(settings)
        let shown = try #require(try rig.response(on: client))
        let chat = try ConversationHead(decoding: shown.body)
        #expect(chat.title == "T")
        #expect(chat.unread == 2)
        #expect(chat.last?.text == "x")
        #expect(chat.settings.isPinned)
        try rig.request(.get, "/v1/chats/4", token: token, on: client)
        rig.answer(.page(.list(index: .zero, [], isDone: true)))
        #expect(try rig.response(on: client)?.status == 404)

        try rig.request(.get, "/v1/users/me", token: token, on: client)
        let account = Account(
            user: user, name: "ada", displayName: "", email: "a@b", hash: "$y$", devices: [])
        var choices = PrivacyChoices()
        choices.isInDirectory = false
        #expect(rig.asked.map(\.question) == [.lookUp(.ownAccount(user))])
        rig.answer(.found(.ownAccount(account, choices)))
        let own = try #require(try rig.response(on: client))
        var answer = OwnUserAnswer(user: user, name: "ada", email: "a@b")
        answer.privacy = choices
        (answer.recoveryEmail, answer.unconfirmedEmail) = ("a@b", "a@b")
        #expect(try OwnUserAnswer(decoding: own.body) == answer)
        #expect(own.body.text?.contains("$y$") == false)
    }

    // MARK: - Connections

    @Test func `pipelined requests are answered in order`() throws {
        var rig = Rig()
        let client = rig.connect()
        var writer = ByteWriter()
        for chat in 1...3 {
            let request = HTTPRequest(
                method: .get, target: try HTTPTarget("/v1/chats/\(chat)/members"), host: "a",
                headers: ["Authorization": "Bearer \(token)"])
            request.encode(into: &writer)
        }
        rig.receive(writer.take(), on: client)
        for chat in 1...3 {
            let query = MessageQuery.members(chat: ChatID(UInt64(chat)), user: user)
            #expect(rig.asked.map(\.question) == [.query(query, chat: ChatID(UInt64(chat)))])
            rig.answer(.page(.members(version: UInt64(chat), [])))
            let response = try #require(try rig.response(on: client))
            #expect(try MembersAnswer(decoding: response.body).membersVersion == UInt64(chat))
        }
    }

    @Test func `an answer for a disconnected client is dropped`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.get, "/v1/chats/4/members", token: token, on: client)
        rig.act { $0.clientClosed(client, at: $1, into: &$2) }
        rig.answer(.page(.members(version: 1, [])))
        #expect(rig.takeSent(on: client).isEmpty)
        #expect(rig.gateway.counters.connections == 0)
    }

    @Test func `the page has a strict content policy, and HEAD gets no body`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.get, "/", on: client)
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 200)
        #expect(response.body == "<p>hello</p>")
        #expect(response.headers["X-Content-Type-Options"] == "nosniff")
        let policy = try #require(response.headers["Content-Security-Policy"])
        #expect(policy.hasPrefix("default-src 'none'; script-src 'self'; style-src 'self'"))
        #expect(policy.contains("ws://127.0.0.1:8082"))
        #expect(!policy.contains("unsafe"))
        try rig.request(.head, "/", on: client)
        let head = try #require(rig.takeSent(on: client).text)
        #expect(head.contains("Content-Length: 12\r\n"))
        #expect(head.hasSuffix("\r\n\r\n"))
    }

    @Test func `the page is compressed on request, and not sent again if it is known`() throws {
        var rig = Rig()
        rig.gateway.serve([
            StaticPage(
                path: "/", contentType: "text/html", body: "<p>hello</p>", compressedBody: "packed")
        ])
        let client = rig.connect()
        try rig.request(.get, "/", headers: [("Accept-Encoding", "br, gzip")], on: client)
        let response = try #require(try rig.response(on: client))
        #expect(response.headers["Content-Encoding"] == "gzip")
        #expect(response.headers["Access-Control-Allow-Origin"] == "*")
        #expect(response.body == "packed")
        let tag = try #require(response.headers["ETag"])
        try rig.request(.get, "/", headers: [("If-None-Match", tag)], on: client)
        #expect(try rig.response(on: client)?.status == 304)
        let headers = [("If-None-Match", "W/\"0\""), ("Accept-Encoding", "gzip;q=0")]
        try rig.request(.get, "/", headers: headers, on: client)
        #expect(try rig.response(on: client)?.body == "<p>hello</p>")
    }

    @Test func `an uncompressed page is sent as it is to a client that accepts gzip`() throws {
        var rig = Rig()
        let page = StaticPage(path: "/", contentType: "text/html", body: "<p>")
        rig.gateway.serve([page])
        let client = rig.connect()
        try rig.request(.get, "/", headers: [("Accept-Encoding", "gzip")], on: client)
        let response = try #require(try rig.response(on: client))
        #expect(response.headers["Content-Encoding"] == nil)
        #expect(response.body == "<p>")
    }

    @Test func `an idle connection is closed, and a late request gets an error first`() throws {
        var rig = Rig()
        let (idle, late, later) = (rig.connect(), rig.connect(), rig.connect())
        rig.receive("GET / HTTP/1.1\r\n", on: late)
        rig.receive("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 3\r\n\r\n", on: later)
        rig.pass(.milliseconds(9_900))
        #expect(rig.closed.isEmpty)
        rig.pass(.milliseconds(200))
        #expect(try rig.response(on: late)?.status == 408)
        #expect(rig.closed == [late])
        rig.pass(.seconds(20))
        #expect(try rig.response(on: later)?.status == 408)
        #expect(rig.closed == [late, later])
        rig.pass(.seconds(44))
        #expect(!rig.closed.contains(idle))
        rig.pass(.seconds(1))
        #expect(rig.closed == [idle, late, later])
        #expect(rig.takeSent(on: idle).isEmpty)
    }

    @Test func `a connection above the limit gets an error`() throws {
        var rig = Rig { $0.connectionsMaximum = 1 }
        _ = rig.connect()
        let second = rig.connect()
        #expect(try rig.response(on: second)?.status == 503)
        #expect(rig.closed == [second])
    }

    @Test func `requests above the rate limit are refused`() throws {
        var rig = Rig { $0.messagesPerSecond = 20 }
        let client = rig.connect()
        for _ in 0..<60 { try rig.request(.get, "/v1/gateway", token: token, on: client) }
        _ = rig.takeSent(on: client)
        try rig.request(.get, "/v1/gateway", token: token, on: client)
        let refused = try #require(try rig.response(on: client))
        #expect(refused.status == 429)
        #expect(try ErrorReport(decoding: refused.body).afterMilliseconds ?? 0 > 0)
        rig.pass(.milliseconds(60))
        try rig.request(.get, "/v1/gateway", token: token, on: client)
        #expect(try rig.response(on: client)?.status == 200)
    }

    @Test func `a client that waits for 100 Continue gets it`() throws {
        var rig = Rig()
        let client = rig.connect()
        rig.receive(
            """
            POST /v1/users HTTP/1.1\r
            Host: a\r
            Content-Length: 2\r
            Expect: 100-continue\r
            \r

            """,
            on: client)
        #expect(rig.takeSent(on: client) == HTTPResponse.goOn)
        rig.receive("{}", on: client)
        #expect(try rig.response(on: client)?.status == 400)
    }
}
