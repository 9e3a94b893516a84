import Base
import ChatWire
import ClusterRequests
import Gateway
import HTTPWire
import Testing

@Suite("What real clients send")
struct RealClientTests {
    private var rig = Rig()
    private let token = Rig.token(Rig.user(0))

    /// The answer as text.
    private mutating func send(_ bytes: [UInt8]) -> String {
        let client = rig.connect()
        rig.receive(Bytes(bytes), on: client)
        return rig.takeSent(on: client).text ?? ""
    }

    @Test mutating func `an old client keeps its connection, with a name in ISO 8859-1`() {
        let head = Array("GET / HTTP/1.0\r\nConnection: keep-alive\r\nUser-Agent: Jos".utf8)
        let answer = send(head + [0xE9, 13, 10, 13, 10])
        #expect(answer.hasPrefix("HTTP/1.1 200") && answer.contains("Connection: keep-alive"))
        #expect(rig.closed.isEmpty)
    }

    @Test mutating func `a call with HEAD is answered without its body`() {
        let answer = send(
            Array("HEAD /v1/gateway HTTP/1.0\r\nAuthorization: Bearer \(token)\r\n\r\n".utf8))
        #expect(answer.hasPrefix("HTTP/1.1 200") && answer.hasSuffix("\r\n\r\n"))
    }

    @Test(arguments: [#"\ud83d"#, #"\uDE00 \ud83d\ude00"#, #"\ud83d\u0041"#])
    mutating func `half an emoji is an invalid field`(text: String) throws {
        let client = try rig.session(Rig.user(0))
        rig.text(#"{"op":"send","other":"\ud83d\ude00","text":"\#(text)","id":7}"#, on: client)
        let report = ErrorReport.invalidField("text", "has half of a surrogate pair")
        #expect(try rig.frames(on: client).last == .error(id: .number(7), report))
        #expect(rig.closed.isEmpty)
    }

    @Test mutating func `a space after the name is no wrong password`() throws {
        let client = rig.connect()
        try rig.request(
            .post, "/v1/sessions", body: #"{"name":"anna ","password":"correct horse"}"#, on: client
        )
        let response = try #require(try rig.response(on: client))
        #expect(try ErrorReport(decoding: response.body).field == "name")
    }

    @Test mutating func `eight unfinished requests without a token may exceed 32 KiB`() {
        func request(bytes: Int, token: String = "none") -> [UInt8] {
            let head =
                "POST /v1/chats HTTP/1.0\r\nContent-Length: 99999\r\n"
                + "Authorization: Bearer \(token)\r\n\r\n"
            return Array(head.utf8) + [UInt8](repeating: 32, count: bytes - head.utf8.count)
        }
        let answers = (0..<9).map { _ in send(request(bytes: 32_769)).prefix(12) }
        #expect(answers == Array(repeating: "", count: 8) + ["HTTP/1.1 503"])
        let others = [send(request(bytes: 32_768)), send(request(bytes: 90_000, token: token))]
        #expect(others == ["", ""])
    }

    @Test mutating func `the probe for whole replicas does not pass on the client port`() {
        rig.gateway.isNodeReady = true
        let answer = send(Array("GET /readyz?replicas=whole HTTP/1.0\r\n\r\n".utf8))
        #expect(answer.hasPrefix("HTTP/1.1 400") && answer.contains("admin port"))
    }

    @Test mutating func `a fenced node is alive but not ready, and has no echo`() {
        func statuses(_ test: inout Self) -> [Substring] {
            ["healthz", "readyz", "echo"].map {
                test.send(Array("GET /\($0) HTTP/1.0\r\n\r\n".utf8)).dropFirst(9).prefix(3)
            }
        }
        let starting = statuses(&self)
        rig.gateway.isNodeReady = true
        let ready = statuses(&self)
        rig.act { $0.setFenced(true, at: $1, into: &$2) }
        let fenced = statuses(&self)
        #expect(starting == ["200", "503", "404"])
        #expect(ready == ["200", "200", "404"])
        #expect(fenced == ["200", "503", "503"])
    }

    @Test mutating func `a fenced node serves the manual, but not the web client`() {
        let manual = ["/docs", "/docs/backup"]
        rig.gateway.serve(manual.map { StaticPage(path: $0, contentType: "text/html", body: "a") })
        rig.act { $0.setFenced(true, at: $1, into: &$2) }
        var statuses: [Substring] = []
        for call in ["GET /docs", "HEAD /docs/backup", "DELETE /docs", "GET /docs/no", "GET /"] {
            statuses.append(send(Array("\(call) HTTP/1.0\r\n\r\n".utf8)).dropFirst(9).prefix(3))
        }
        #expect(statuses == ["200", "200", "503", "503", "503"])
    }

    @Test mutating func `a client that half-closes gets its answer, with a date`() throws {
        let client = rig.connect()
        try rig.request(.get, "/v1/chats", token: token, on: client)
        rig.act { $0.clientHalfClosed(client, at: $1, into: &$2) }
        #expect(rig.closed.isEmpty)
        rig.answer(.failed(.timeout))
        #expect(try rig.response(on: client)?.headers["Date"] == rig.now.wall.httpDate)
        #expect(rig.closed == [client])
        // Source: RFC 9110 §5.6.7.
        #expect(WallTime(milliseconds: 784_111_777_000).httpDate == "Sun, 06 Nov 1994 08:49:37 GMT")
    }
}
