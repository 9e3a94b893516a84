import Base
import ChatTypes
import ChatWire
import ClusterRequests
import Credentials
import Gateway
import HTTPWire
import MembershipWire
import Testing

@Suite("Requests with the app's ids")
struct ExternalReferenceTests {
    private static let token = ServerKeyToken(secret: SHA256.hash("secret")).text.text ?? ""
    private static let key = ClusterResponse.found(
        .app(
            .key(
                ServerKey(
                    id: DeviceID(5), bot: Rig.user(0), name: "shop", rights: KeyRight.allCases,
                    created: WallTime(milliseconds: 0)), .active)))

    private static func owner(_ user: UInt64) -> ClusterResponse {
        .found(.app(.externalIDs(users: [ExternalID("a/b", of: UserID(user))], chats: [])))
    }

    @Test("a repeated head has its id looked up again")
    func repeatedHead() throws {
        var rig = Rig()
        let client = rig.connect()
        for user: UInt64 in [7, 8] {
            try rig.request(.put, "/v1/blocks/ext:a%2Fb", token: Self.token, on: client)
            if user == 7 { rig.answer(Self.key) }
            #expect(
                rig.asked.map(\.question) == [.lookUp(.app(.owners(users: ["a/b"], chats: [])))])
            rig.answer(Self.owner(user))
            rig.answer(.found(.blocks([])))
            let block = AccountCommand(Rig.user(0), .block(UserID(user)))
            #expect(rig.asked.map(\.question) == [.decide(.account(block))])
            rig.answer(.membership(.recorded))
            #expect(try rig.response(on: client)?.status == 204)
        }
    }

    @Test("a list that is too long for any operation is refused before a look-up")
    func longList() throws {
        var rig = Rig()
        let client = rig.connect()
        let members = [String](repeating: #""ext:a""#, count: 10_001).joined(separator: ",")
        let body = #"{"kind":"group","members":[\#(members)]}"#
        try rig.request(.post, "/v1/chats", body: body, token: Self.token, on: client)
        rig.answer(Self.key)
        #expect(rig.asked.isEmpty)
        let response = try rig.response(on: client)
        let report = try JSONValue.parse(response?.body ?? Bytes())
        #expect(report["code"]?.string == "invalid_field")
        #expect(report["field"]?.string == "members")
    }

    @Test("a reference is found although a character of its prefix is escaped")
    func escapedPrefix() throws {
        func questions(for member: String) throws -> [ClusterRequest] {
            var rig = Rig()
            let client = rig.connect()
            let body = #"{"kind":"group","title":"\u044f","members":["\#(member)"]}"#
            try rig.request(.post, "/v1/chats", body: body, token: Self.token, on: client)
            rig.answer(Self.key)
            return rig.asked.map(\.question)
        }
        let plain = try questions(for: "ext:a")
        #expect(plain.count == 1)
        for member in [#"\u0065xt:a"#, #"e\u0078t:a"#, #"ext\u003aa"#, #"ext\u003Aa"#] {
            let escaped = try questions(for: member)
            #expect(escaped == plain)
        }
    }

    @Test("no id is looked up for a wrong key")
    func wrongKey() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(
            .get, "/v1/chats", token: Self.token, headers: [("On-Behalf-Of", "ext:a")], on: client)
        rig.answer(.found(.refused(.notFound)))
        #expect(try rig.response(on: client)?.status == 401)
        #expect(rig.asked.isEmpty)
    }

    @Test("a failed look-up does not say that the id is unknown")
    func failure() throws {
        var rig = Rig()
        let client = rig.connect()
        try rig.request(.get, "/v1/users/ext:a", token: Self.token, on: client)
        rig.answer(Self.key)
        rig.answer(.failed(.noQuorum))
        #expect(try rig.response(on: client)?.status == 503)
    }
}
