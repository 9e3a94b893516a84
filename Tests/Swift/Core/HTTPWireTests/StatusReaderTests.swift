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

    @Test func `a wait is seconds or a date, and at most an hour`() {
        // Two minutes before the date of RFC 9110 §5.6.7.
        let now = WallTime(milliseconds: 784_111_657_000)
        let rows: [(String, Int?)] = [
            ("120", 120), (" 0 ", 0), ("3601", 3_600), ("99999999999999999999999", 3_600),
            ("Sun, 06 Nov 1994 08:49:37 GMT", 120), ("Sunday, 06-Nov-94 08:49:37 GMT", 120),
            ("Sun Nov  6 08:49:37 1994", 120), ("Sat, 05 Nov 1994 08:49:37 GMT", 0),
            ("Fri, 31 Dec 9999 23:59:59 GMT", 3_600), ("", nil), ("-1", nil), ("1.5", nil),
            ("soon", nil), ("Sun, 06 Nov 1994 25:49:37 GMT", nil),
            ("Sun, 06 Nov 1994 08:49:37 PST", nil),
        ]
        for (value, seconds) in rows {
            #expect(RetryAfter.delay(value, at: now) == seconds.map { .seconds($0) }, "\(value)")
        }
    }

    @Test func `each day of four years is read as it is written`() {
        for day in Int64(20_000)..<21_461 {
            let date = WallTime(milliseconds: day * 86_400_000).httpDate
            let before = WallTime(milliseconds: day * 86_400_000 - 1_500)
            #expect(RetryAfter.delay(date, at: before) == .milliseconds(1_500))
        }
    }
}
