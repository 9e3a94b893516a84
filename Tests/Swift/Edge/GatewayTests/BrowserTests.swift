import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Settings
import Testing

@Suite("What browsers send and expect")
struct BrowserTests {
    private var rig = Rig()

    private mutating func status(of target: String) throws -> Int? {
        let client = rig.connect()
        rig.receive(Bytes("GET \(target) HTTP/1.1\r\nHost: a\r\n\r\n"), on: client)
        return try rig.response(on: client)?.status
    }

    @Test(arguments: ["utm_content={a}", "a=1&a=2", "a[]=b|c^`", "a=100%", "a=%ff"])
    mutating func `a page takes any query, and the API does not`(query: String) throws {
        #expect(try status(of: "/?" + query) == 200)
        #expect(try status(of: "/v1/gateway?" + query) == 400)
    }

    @Test mutating func `the query of a page has no control characters`() throws {
        #expect(try status(of: "/?a=\u{1}") == 400)
    }

    @Test(
        arguments: [
            (nil, "text/plain", true), ("http://127.0.0.1:8081", "application/json", true),
            ("http://127.0.0.1:8081", "text/plain", false),
            ("http://other.example", "text/plain", false),
            ("null", "application/json", false),
        ] as [(String?, String, Bool)])
    mutating func `a log-in from another site sets no cookie`(
        origin: String?, type: String, getsCookie: Bool
    ) throws {
        let client = rig.connect()
        try rig.request(
            .post, "/v1/sessions", body: #"{"name":"ada","password":"long enough","cookie":true}"#,
            headers: [("Content-Type", type)] + (origin.map { [("Origin", $0)] } ?? []), on: client)
        rig.answer(.found(.account(AccountTests().account)))
        rig.finishWork(.verified(true))
        rig.answer(
            .membership(
                .opened(
                    OpenedLogIn(
                        of: AccountTests().account.user,
                        LogInID(device: DeviceID(44), generation: 2)))))
        let response = try #require(try rig.response(on: client))
        #expect(response.status == 201)
        #expect((response.headers["Set-Cookie"] != nil) == getsCookie)
    }

    @Test mutating func `the operator is asked once for a name in place of an IPv6 address`() throws
    {
        var urls: SortedMap<NodeID, String> = SortedMap()
        (urls[NodeID(1)], urls[NodeID(2)]) = ("http://n1.example:8081", "http://[::1]:8082")
        rig.gateway = GatewayInstance(
            node: rig.node, groups: StreamingGroups(messageGroupsCount: 1), ring: Rig.ring,
            urls: urls, tokens: Rig.signer, settings: GatewaySettings(),
            random: SeededRandom(seed: 1))
        rig.gateway.serve([StaticPage(path: "/", contentType: "text/html", body: "<p>")])
        let client = rig.connect()
        for _ in 0..<2 { try rig.request(.get, "/", on: client) }
        let policy = try #require(try rig.response(on: client)?.headers["Content-Security-Policy"])
        #expect(policy.contains("'self' http://n1.example:8081/ ws://n1.example:8081/;"))
        #expect(rig.observations == [.nodeNeedsName(NodeID(2), url: "http://[::1]:8082")])
    }

    // MARK: - Downloads

    private static let tag = #""a-00000000000000ff""#

    /// Of a file with four bytes.
    private mutating func download(type: String = "image/png", _ headers: [(String, String)] = [])
        throws -> HTTPResponse
    {
        let (client, user) = (rig.connect(), Rig.user(0))
        try rig.request(
            .get, "/v1/attachments/a-00000000000000ff", token: Rig.token(user), headers: headers,
            on: client)
        let upload = Upload(owner: user, name: "a", type: Bytes(type), bytesCount: 4)
        rig.answer(.page(.attachment(.description(upload, isComplete: true, places: []))))
        if case .query(.attachment(.bytes(_, let offset, _)), _)? = rig.asked.first?.question {
            rig.answer(.page(.attachment(.bytes(Bytes("abcd").suffix(from: Int(offset))))))
        }
        return try #require(try rig.response(on: client))
    }

    @Test(arguments: ["video/quicktime", "audio/x-m4a", "audio/flac"])
    mutating func `recordings of phones keep their type`(type: String) throws {
        #expect(try download(type: type).headers["Content-Type"] == type)
    }

    @Test(arguments: [("http://127.0.0.1:8081", true), ("http://other.example", false)])
    mutating func `the pages of the cluster may read files`(origin: String, may: Bool) throws {
        let response = try download([("Origin", origin)])
        #expect(response.headers["Access-Control-Allow-Origin"] == (may ? origin : nil))
    }

    @Test mutating func `no HTTP cache may keep a file or a part of it`() throws {
        for headers in [[], [("Range", "bytes=1-")], [("If-None-Match", Self.tag)]] {
            let response = try download(headers)
            #expect(response.headers["Cache-Control"] == "no-store")
        }
    }

    @Test mutating func `a file that the client has is not sent again`() throws {
        for tags in [Self.tag, #""b", W/\#(Self.tag)"#, "*"] {
            let response = try download([("If-None-Match", tags), ("Range", "bytes=9-")])
            #expect(response.status == 304 && response.headers["ETag"] == Self.tag)
        }
        #expect(try download([("If-None-Match", #""b""#)]).body == "abcd")
    }

    @Test mutating func `a range continues only the same file`() throws {
        #expect(try download([("Range", "bytes=2-"), ("If-Range", Self.tag)]).body == "cd")
        for other in [#""b""#, "W/" + Self.tag, "Sat, 26 Dec 2026 15:00:00 GMT"] {
            let response = try download([("Range", "bytes=2-"), ("If-Range", other)])
            #expect(response.status == 200 && response.body == "abcd")
        }
    }
}
