import Base
import SystemIO
import Testing

@Suite("Retry-After")
struct RetryAfterTests {
    @Test func `a wait is seconds or a date, and at most an hour`() {
        // Two minutes before the date of RFC 9110 §5.6.7.
        let now = WallTime(milliseconds: 784_111_657_000)
        let rows: [(String, Int?)] = [
            ("120", 120), (" 0 ", 0), ("3601", 3_600), ("99999999999999999999999", 3_600),
            ("Sun, 06 Nov 1994 08:49:37 GMT", 120), ("Sunday, 06-Nov-94 08:49:37 GMT", nil),
            ("Thu, 31 Nov 1994 08:49:37 GMT", nil), ("Sat, 05 Nov 1994 08:49:37 GMT", 0),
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
