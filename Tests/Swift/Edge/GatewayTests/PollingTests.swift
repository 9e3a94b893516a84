import Base
import ChatWire
import Gateway
import HTTPWire
import MembershipWire
import MessageWire
import Testing

@Suite("Long polling")
struct PollingTests {
    private let ada = Rig.user(0)
    private var rig = Rig()
    private var path = "/v1/poll"

    init() throws {
        let welcome = try #require(try call(.post, body: #"{"op":"hello"}"#))
        path += "/" + (try #require(JSONValue.parse(welcome.body)["session"]?.string))
    }

    private mutating func begin(
        _ method: HTTPMethod, _ query: String = "", body: String = "", device: UInt64 = 5
    ) throws -> ConnectionID {
        let connection = rig.connect()
        try rig.request(
            method, path + query, body: body, token: Rig.token(ada, device: device), on: connection)
        return connection
    }

    private mutating func call(
        _ method: HTTPMethod, _ query: String = "", body: String = "", device: UInt64 = 5
    ) throws -> HTTPResponse? {
        let connection = try begin(method, query, body: body, device: device)
        return try rig.response(on: connection)
    }

    /// The `op` of each frame; nil without an answer.
    private func operations(_ response: HTTPResponse?) throws -> [String?]? {
        try response.map {
            try PolledFrames(decoding: $0.body).frames.map { try JSONValue.parse($0)["op"]?.string }
        }
    }

    private mutating func deliver(_ seq: UInt64, _ text: String = "hi") {
        rig.deliver(
            .appended(
                chat: ChatID(1), entry: entry(seq, from: ada, text), readers: [ada], removed: nil))
    }

    @Test mutating func `frames come again until they are acknowledged`() throws {
        let waiting = try begin(.get, "?ack=0")
        #expect(try rig.response(on: waiting) == nil)
        deliver(1)
        #expect(try operations(rig.response(on: waiting)) == ["entry"])
        #expect(try call(.post, body: #"{"frames":[{"op":"ping"},{"op":"what"}]}"#)?.status == 202)
        #expect(try operations(call(.get, "?ack=0")) == ["entry", "pong", "error"])
        #expect(try operations(call(.get, "?ack=1")) == ["pong", "error"])
        #expect(try call(.get, "?ack=4")?.status == 400)
        #expect(try operations(call(.get, "?ack=3&wait_ms=0")) == [])
    }

    @Test mutating func `a request waits until a newer one comes, or for 25 seconds`() throws {
        let (older, newer) = (try begin(.get), try begin(.get, "?wait_ms=99999"))
        #expect(try operations(rig.response(on: older)) == [])
        rig.pass(.seconds(24))
        #expect(try rig.response(on: newer) == nil)
        rig.pass(.seconds(1))
        #expect(try operations(rig.response(on: newer)) == [])
    }

    @Test mutating func `a session ends after 60 seconds without a request`() throws {
        rig.pass(.seconds(59))
        #expect(try call(.get, "?wait_ms=0")?.status == 200)
        rig.pass(.seconds(60))
        #expect(try call(.get)?.status == 404)
        #expect(rig.gateway.counters.sessions == 0)
    }

    @Test mutating func `only its device reaches a session, and can end it`() throws {
        #expect(try call(.delete, device: 6)?.status == 404)
        let waiting = try begin(.get)
        #expect(try call(.delete)?.status == 204)
        #expect(try operations(rig.response(on: waiting)) == [])
        #expect(try call(.get)?.status == 404)
    }

    @Test mutating func `a revocation ends the waiting request`() throws {
        let waiting = try begin(.get)
        let revocation = Revocation(
            user: ada, index: LogIndex(9), newestDevice: DeviceID(9), valid: [], isDisabled: false,
            lastIssued: rig.now.wall)
        rig.act { $0.revoke([revocation], at: $1, into: &$2) }
        #expect(try operations(rig.response(on: waiting)) == ["error"])
        #expect(try call(.get)?.status == 401)
    }

    @Test mutating func `entries that nobody fetches become a gap`() throws {
        for seq in 1...100 as ClosedRange<UInt64> {
            deliver(seq, String(repeating: "x", count: 10_000))
        }
        let count = try #require(try operations(call(.get))).count
        #expect(count < 20)
        #expect(try operations(call(.get, "?ack=\(count)")) == ["gap"])
    }

    @Test mutating func `the next request proves that the user is there`() throws {
        _ = try call(.post, body: #"{"frames":[{"op":"ping","front":true}]}"#)
        #expect(try operations(call(.get)) == ["pong"])
        let waiting = try begin(.get, "?ack=1")
        rig.act { [ada] in $0.probe([ada], at: $1, into: &$2) }
        #expect(try operations(rig.response(on: waiting)) == [])
        #expect(rig.present.isEmpty)
        _ = try begin(.get, "?ack=1")
        #expect(rig.present == [ada])
        rig.act { [ada] in $0.probe([ada], at: $1, into: &$2) }
        _ = try call(.post, body: #"{"frames":[{"op":"ping","front":false}]}"#)
        #expect(rig.present == [ada])
    }

    @Test mutating func `a request has up to 256 frames, a user up to 64 sessions`() throws {
        for (count, status) in [(256, 202), (257, 400)] {
            let frames = [Bytes](repeating: #"{"op":"ping"}"#, count: count)
            #expect(
                try call(.post, body: PolledFrames(frames: frames).encoded().text ?? "")?.status
                    == status)
        }
        path = "/v1/poll"
        for count in 2...65 {
            #expect(try call(.post, body: #"{"op":"hello"}"#)?.status == (count <= 64 ? 201 : 503))
        }
    }
}
