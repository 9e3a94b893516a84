import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import Testing

@Suite("Fields that do not take effect")
struct IgnoredFieldTests {
    private static let token = Rig.token(Rig.user(0))
    private static let news = #"{"kind":"group","members":[],"title":"News","post":"admins"}"#

    private static func created(isNew: Bool) -> ClusterResponse {
        .membership(.settled(chat: ChatID(4), version: 1, seq: SequenceNumber(1), isNew: isNew))
    }

    @Test func `a new group is created with its settings`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.post, "/v1/chats", body: Self.news, token: Self.token, on: client)
        let creation = try #require(rig.commands[0]?.creation)
        #expect(creation.settings == GroupSettings(posting: .admins))
        rig.answer(Self.created(isNew: true))
        #expect(try rig.response(on: client)?.body.text == #"{"chat":"4","seq":1}"#)
    }

    @Test func `an existing chat that cannot be compared is still returned`() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.post, "/v1/chats", body: Self.news, token: Self.token, on: client)
        rig.answer(Self.created(isNew: false))
        rig.answer(.failed(.timeout))
        rig.answer(.found(.refused(.undecodable)))
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 200 && response.headers["Rookery-Ignored"] == "title, post")
    }

    @Test func `a 204 names them in a bounded header, and only for its own request`() throws {
        var rig = Rig()
        let client = rig.connect()
        func header(for body: String) throws -> String? {
            try rig.request(.patch, "/v1/users/me", body: body, token: Self.token, on: client)
            rig.answer(.membership(.recorded))
            let response = try #require(try rig.response(on: client))
            #expect(response.status == 204 && response.body.isEmpty)
            return response.headers["Rookery-Ignored"]
        }
        #expect(
            try header(for: #"{"status":{"icon":1},"a\r\nb":1,"":1}"#) == "status.icon, a??b, ?")
        #expect(
            try header(for: #"{"password":"new","email_confirmed":true}"#)
                == "email_confirmed, password")
        #expect(try header(for: #"{"about":"","name":null}"#) == nil)
        let many = (0..<256).map { "\"\($0)\(String(repeating: "x", count: 99))\":1" }
        let cut = try #require(try header(for: "{\(many.joined(separator: ","))}"))
        #expect(cut.utf8.count < 3_000 && cut.hasSuffix(", ..."))
    }

    @Test(arguments: [
        ("slow_s", #""5""#), ("slow_s", "86401"), ("post", #""some""#), ("avatar", #""../x""#),
        ("about", "\"\(String(repeating: "a", count: 1_025))\""),
    ])
    func `a new group with a wrong setting is refused`(field: String, value: String) throws {
        var rig = Rig()
        let (client, body) = (
            rig.connect(), #"{"kind":"group","members":[],"\#(field)":\#(value)}"#
        )
        try rig.request(.post, "/v1/chats", body: body, token: Self.token, on: client)
        let report = try ErrorReport(decoding: try #require(try rig.response(on: client)).body)
        #expect(report.code == .invalidField && report.field == field)
    }

    @Test func `until_message must be a flag`() throws {
        var rig = Rig()
        let (client, body) = (rig.connect(), #"{"until_message":1,"archived":true}"#)
        try rig.request(.put, "/v1/chats/4/settings", body: body, token: Self.token, on: client)
        let report = try ErrorReport(decoding: try #require(try rig.response(on: client)).body)
        #expect(report.code == .invalidField && report.field == "until_message")
    }

    @Test func `until_message needs an archiving`() throws {
        var rig = Rig()
        let (client, body) = (rig.connect(), #"{"until_message":true,"archived":false}"#)
        try rig.request(.put, "/v1/chats/4/settings", body: body, token: Self.token, on: client)
        rig.answer(.membership(.recorded))
        #expect(try rig.response(on: client)?.headers["Rookery-Ignored"] == "until_message")
    }

    @Test func `a call frame has them in its body`() throws {
        var rig = Rig()
        let client = try rig.session(Rig.user(0))
        try #require(try !rig.frames(on: client).isEmpty)
        rig.asked = []
        rig.text(
            #"{"op":"call","id":2,"method":"PUT","path":"/v1/blocks/99","body":{"until":5}}"#,
            on: client)
        rig.answer(.membership(.recorded))
        let answer = ServerFrame.Answer.called(status: 204, body: #"{"ignored":["until"]}"#)
        #expect(try rig.frames(on: client) == [.ok(id: .number(2), answer)])
    }

    @Test func `JSON beyond a limit is refused with that limit`() throws {
        let keys = "{" + (0...256).map { "\"\($0)\":1" }.joined(separator: ",") + "}"
        let levels =
            String(repeating: #"{"a":"#, count: 33) + "1" + String(repeating: "}", count: 33)
        for (body, reason) in [(keys, "256 keys"), (levels, "32 levels"), ("[]", "a JSON object")] {
            var rig = Rig()
            let client = rig.connect()
            try rig.request(.post, "/v1/chats", body: body, token: Self.token, on: client)
            let report = try ErrorReport(decoding: try #require(try rig.response(on: client)).body)
            #expect(report.code == .malformed && report.message.contains(reason))
        }
    }
}
