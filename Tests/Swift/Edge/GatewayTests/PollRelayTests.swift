import Base
import ChatWire
import Gateway
import HTTPWire
import MessageWire
import Settings
import Testing

/// The session is on node 1, and a proxy gives its requests to node 2.
@Suite("Long polling at another node")
struct PollRelayTests {
    private let ada = Rig.user(0)
    private var home = Rig()
    private var relay = Rig(node: 2) { $0.connectionsMaximum = 8 }
    private var path = "/v1/poll"

    init() throws {
        let client = home.connect()
        try home.request(.post, path, body: #"{"op":"hello"}"#, token: Rig.token(ada), on: client)
        let welcome = try #require(try home.response(on: client))
        path += "/" + (try #require(JSONValue.parse(welcome.body)["session"]?.string))
        relay.act { $0.peerLinked(NodeID(1), at: $1, into: &$2) }
        home.act { $0.peerLinked(NodeID(2), at: $1, into: &$2) }
        try carryMessages()
    }

    private mutating func carryMessages() throws {
        while !home.told.isEmpty || !relay.told.isEmpty {
            try Self.carry(from: &relay, to: &home)
            try Self.carry(from: &home, to: &relay)
        }
    }

    private static func carry(from sender: inout Rig, to receiver: inout Rig) throws {
        let (told, node) = (sender.told, sender.node)
        sender.told = []
        for (_, message) in told {
            let read = try ConnectedUsersMessage(decoding: message.encoded())
            receiver.act { $0.receive(read, from: node, at: $1, into: &$2) }
        }
    }

    private mutating func begin(
        _ method: HTTPMethod, _ query: String = "", body: String = "", device: UInt64 = 5
    ) throws -> ConnectionID {
        let client = relay.connect()
        try relay.request(
            method, path + query, body: body, token: Rig.token(ada, device: device), on: client)
        return client
    }

    private mutating func call(
        _ method: HTTPMethod, _ query: String = "", body: String = "", device: UInt64 = 5
    ) throws -> HTTPResponse {
        let client = try begin(method, query, body: body, device: device)
        try carryMessages()
        relay.act { $0.clientClosed(client, at: $1, into: &$2) }
        return try #require(try relay.response(on: client))
    }

    private mutating func frames(on client: ConnectionID) throws -> PolledFrames {
        try PolledFrames(decoding: try #require(try relay.response(on: client)).body)
    }

    private mutating func deliver(_ seq: UInt64) {
        home.deliver(
            .appended(
                chat: ChatID(1), entry: entry(seq, from: ada, "hi"), readers: [ada], removed: nil))
    }

    @Test mutating func `all requests reach the session`() throws {
        let waiting = try begin(.get)
        try carryMessages()
        #expect(try relay.response(on: waiting) == nil)
        deliver(1)
        try carryMessages()
        #expect(try frames(on: waiting).ack == 1)
        #expect(try call(.post, body: #"{"frames":[{"op":"ping"}]}"#).status == 202)
        #expect(try call(.get, "?ack=1").body.text?.contains("pong") == true)
        #expect(try ErrorReport(decoding: try call(.get, "?ack=9").body).field == "ack")
        #expect(try call(.delete, device: 6).status == 404)
        #expect(try call(.delete).status == 204)
        #expect(try call(.get).status == 404)
    }

    enum Interruption: CaseIterable { case lostLink, stop, fence }

    @Test(arguments: Interruption.allCases)
    mutating func `an interrupted request ends without frames, and loses none`(
        by interruption: Interruption
    ) throws {
        let waiting = try begin(.get)
        try carryMessages()
        switch interruption {
        case .lostLink: relay.act { $0.peerLost(NodeID(1), at: $1, into: &$2) }
        case .stop: relay.act { $0.drain(at: $1, into: &$2) }
        case .fence: relay.act { $0.setFenced(true, at: $1, into: &$2) }
        }
        #expect(try frames(on: waiting) == PolledFrames(ack: 0, frames: []))
        deliver(1)
        try carryMessages()
        #expect(relay.takeSent(on: waiting).isEmpty)
        let client = home.connect()
        try home.request(.get, path + "?ack=0", token: Rig.token(ada), on: client)
        #expect(try home.response(on: client)?.body.text?.contains(#""hi""#) == true)
    }

    @Test mutating func `a node that hangs costs four seconds more than the client waits`() throws {
        let (post, get) = (try begin(.post, body: #"{"frames":[]}"#), try begin(.get))
        relay.pass(.seconds(4))
        #expect(try relay.response(on: post)?.status == 504)
        relay.pass(.seconds(24))
        #expect(try relay.response(on: get) == nil)
        relay.pass(.seconds(1))
        #expect(try relay.response(on: get)?.status == 504)
    }

    @Test mutating func `only the session's node can answer`() throws {
        let waiting = try begin(.get)
        guard case .poll(let id, _)? = relay.told.last?.message else {
            Issue.record("the request was not passed on")
            return
        }
        relay.act { $0.receive(.polled(id, status: 200, "{}"), from: NodeID(3), at: $1, into: &$2) }
        #expect(try relay.response(on: waiting) == nil)
        relay.act { $0.receive(.polled(id, status: 7, "?"), from: NodeID(1), at: $1, into: &$2) }
        #expect(try relay.response(on: waiting)?.status == 500)
    }

    @Test mutating func `requests of clients that have left are limited`() throws {
        for _ in 0..<8 {
            let client = try begin(.get)
            relay.act { $0.clientClosed(client, at: $1, into: &$2) }
        }
        #expect(try call(.get, "?wait_ms=0").status == 503)
        #expect(try call(.get, "?wait_ms=0").status == 200)
    }

    @Test mutating func `posted bytes are limited until they are answered`() throws {
        let body = #"{"frames":[{"op":"ping","a":"\#(String(repeating: "x", count: 1_700_000))"}]}"#
        for _ in 0..<4 { _ = try begin(.post, body: body) }
        #expect(try call(.post, body: body).status == 503)
        #expect(try call(.post, body: body).status == 202)
    }

    @Test mutating func `a large backlog comes in several answers`() throws {
        home.gateway.change(Self.roomy)
        let text = String(repeating: "x", count: 10_000)
        for seq in 1...150 as ClosedRange<UInt64> {
            home.deliver(
                .appended(
                    chat: ChatID(1), entry: entry(seq, from: ada, text), readers: [ada],
                    removed: nil))
        }
        let ack = try #require(try PolledFrames(decoding: try call(.get).body).ack)
        #expect((100...105).contains(ack))
        #expect(try PolledFrames(decoding: try call(.get, "?ack=\(ack)").body).ack == 150)
    }

    private static var roomy: GatewaySettings {
        var settings = GatewaySettings()
        (settings.sessionQueueBytesMaximum, settings.connectionQueueBytesMaximum) = (
            8 << 20, 9 << 20
        )
        return settings
    }
}
