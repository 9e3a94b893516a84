import Base
import ChatWire
import Gateway
import HTTPWire
import Settings
import Testing

@Suite("Proxies and slow links")
struct ProxyTests {
    private var rig = Rig {
        $0.proxiesCount = 1
        $0.messagesPerSecond = 20
    }

    private mutating func status(
        token: String? = nil, from address: String = "203.0.113.1", on proxy: ConnectionID
    ) throws -> Int? {
        try rig.request(
            .get, token == nil ? "/" : "/v1/gateway", token: token,
            headers: [("X-Forwarded-For", address)], on: proxy)
        return try rig.response(on: proxy)?.status
    }

    @Test mutating func `each user on a proxy's connection has a rate`() throws {
        let proxy = rig.connect()
        let flooder = Rig.token(UserID(1))
        for _ in 0..<60 { #expect(try status(token: flooder, on: proxy) == 200) }
        for user in 2...100 as ClosedRange<UInt64> {
            #expect(try status(token: Rig.token(UserID(user)), on: proxy) == 200)
            #expect(try status(token: flooder, from: "203.0.113.\(user)", on: proxy) == 429)
        }
    }

    @Test mutating func `without a valid token the forwarded address has the rate`() throws {
        let proxy = rig.connect()
        for number in 0..<60 { #expect(try status(token: "wrong\(number)", on: proxy) == 401) }
        #expect(try status(on: proxy) == 429)
        #expect(try status(from: "203.0.113.2", on: proxy) == 200)
    }

    @Test mutating func `a large body gains nothing from the token of the request before`() throws {
        let proxies = (0..<9).map { _ in rig.connect() }
        for proxy in proxies {
            #expect(try status(token: Rig.token(UserID(1)), on: proxy) == 200)
            rig.receive(Self.head, on: proxy)
            rig.receive(Bytes([UInt8](repeating: 32, count: 40_000)), on: proxy)
        }
        #expect(rig.closed == [proxies[8]])
    }

    @Test mutating func `an upgrade over the first version of HTTP is refused`() throws {
        let proxy = rig.connect()
        rig.receive(
            """
            GET /v1/socket HTTP/1.0\r\nUpgrade: websocket\r\nConnection: Upgrade\r
            Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n
            """, on: proxy)
        let response = try #require(try rig.response(on: proxy))
        #expect(response.status == 400)
        #expect(try ErrorReport(decoding: response.body).message.contains("HTTP/1.1"))
    }

    // MARK: - Slow bodies

    private static let head: Bytes = "PUT /a HTTP/1.1\r\nHost: a\r\nContent-Length: 2097152\r\n\r\n"

    /// Sends a piece each second until the answer comes, and returns that with its second.
    private mutating func send(bytesPerSecond: Int, forSeconds seconds: Int = .max) throws -> (
        response: HTTPResponse, second: Int
    ) {
        let client = rig.connect()
        rig.receive(Self.head, on: client)
        let piece = Bytes([UInt8](repeating: 32, count: bytesPerSecond))
        var second = 0
        while true {
            if second < seconds { rig.receive(piece, on: client) }
            rig.pass(.seconds(1))
            second += 1
            if let response = try rig.response(on: client) { return (response, second) }
            try #require(second < 600)
        }
    }

    @Test mutating func `a body that keeps coming may take minutes`() throws {
        let (response, second) = try send(bytesPerSecond: 8_192)
        #expect(response.status == 404 && second == 256)
    }

    @Test mutating func `a body that pauses or trickles ends, and may be repeated`() throws {
        let paused = try send(bytesPerSecond: 100_000, forSeconds: 10)
        let trickled = try send(bytesPerSecond: 1_024)
        #expect((39...41).contains(paused.second) && (39...41).contains(trickled.second))
        for response in [paused.response, trickled.response] {
            let report = try ErrorReport(decoding: response.body)
            #expect(response.status == 408 && report.code.retry == .same)
            #expect(report.message.contains("30000 ms"))
        }
    }
}
