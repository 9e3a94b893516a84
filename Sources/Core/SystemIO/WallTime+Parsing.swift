public import Base
import CSystem
import Glibc

extension WallTime {
    /// Parses the whole of `text` with strptime(3). Without `%z` in the format, the time is UTC.
    /// Nil if the text has another form, or if there is no such day.
    ///
    /// The names of days and months are English, because no program of ours calls `setlocale`.
    public init?(_ text: String, format: String) {
        var parts: tm = tm()
        let isWhole: Bool = text.withCString {
            UnsafePointer(strptime($0, format, &parts)) == $0 + text.utf8.count
        }
        guard isWhole, parts.tm_sec <= 60 else { return nil }
        // `timegm` turns 30 February into a day of March. A leap second could change the day too,
        // so the seconds are added afterwards.
        let (day, seconds): (Int32, Int) = (parts.tm_mday, Int(parts.tm_sec) - parts.tm_gmtoff)
        parts.tm_sec = 0
        let minute: Int = timegm(&parts)
        guard parts.tm_mday == day else { return nil }
        self.init(milliseconds: Int64(minute + seconds) * 1_000)
    }

    /// Parses a date such as `Sun, 06 Nov 1994 08:49:37 GMT`.
    ///
    /// Deviates: RFC 9110 §5.6.7 — the two obsolete forms, which no sender may use, are not read.
    public init?(httpDate: String) { self.init(httpDate, format: " %a, %d %b %Y %T GMT ") }
}
