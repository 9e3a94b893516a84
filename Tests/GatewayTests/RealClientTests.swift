import Base
import ChatWire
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
}
