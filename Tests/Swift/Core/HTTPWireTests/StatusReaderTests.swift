import Base
import HTTPWire
import Testing

@Suite("The status alone")
struct StatusReaderTests {
    private func read(_ text: String, piece: Int) throws(HTTPFailure) -> HTTPStatusReader {
        var reader = HTTPStatusReader()
        let bytes = Bytes(text)
        for start in stride(from: 0, to: bytes.count, by: piece) {
            try reader.append(bytes.slice(start..<min(start + piece, bytes.count)))
        }
        try reader.finish()
        return reader
    }

    @Test(arguments: [1, 7, 100_000]) func `slips in the form change no status`(piece: Int) throws {
        for text in [
            "HTTP/1.1 200\r\n\r\n", "HTTP/1.0 200 OK\n\n", "\r\nHTTP/1.1  200 Très bien",
            "HTTP/2 200",
            "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 2\r\nno colon\r\n\r\n",
            "HTTP/1.1 103 \r\nRetry-After: 9\r\n\r\nHTTP/1.1 100\r\n\r\nHTTP/1.1 200 OK\r\n\r\n",
            "HTTP/1.1 200 OK\r\n\r\nRetry-After: 9\r\nHTTP/1.1 500 \r\n\r\n",
            "HTTP/1.1 200 OK\r\nA: " + String(repeating: "a", count: 70_000),
        ] {
            let reader = try read(text, piece: piece)
            #expect(reader.status == 200 && reader.retryAfter == nil, "\(text.prefix(60))")
        }
        #expect(try read("HTTP/1.1 429\nretry-AFTER:\t7 \n\n", piece: piece).retryAfter == "7")
    }

    @Test func `an answer without a final status has none`() throws {
        for text in ["", "HTTP/1.1 100 Continue\r\n\r\n"] {
            #expect(try read(text, piece: 9).status == nil)
        }
        let flood = String(repeating: "HTTP/1.1 100 Continue\r\n\r\n", count: 3_000)
        for text in [
            "ok\n", "HTTP/1.1 20", "HTTP/1.1 2000\n", "HTTP/1.1 +20\n", "SSH 200\n", flood,
        ] {
            #expect(throws: HTTPFailure.self) { try read(text, piece: 9) }
        }
    }
}
