public import Base

/// Reads the dates in fields such as `Date` and `Retry-After`.
extension HTTPDate {
    private static let months = "jan feb mar apr may jun jul aug sep oct nov dec".split(
        separator: " ")

    /// Nil for a value that is no date.
    ///
    /// Source: RFC 9110 §5.6.7 — a recipient reads all three forms of a date:
    /// - `Sun, 06 Nov 1994 08:49:37 GMT`
    /// - `Sunday, 06-Nov-94 08:49:37 GMT`
    /// - `Sun Nov  6 08:49:37 1994`
    public static func time(_ value: String) -> WallTime? {
        let words = value.lowercased().split { " \t,-".contains($0) }
        let date: (day: Substring, month: Substring, year: Substring, clock: Substring)
        if words.count == 6, ["gmt", "utc", "+0000"].contains(words[5]) {
            date = (words[1], words[2], words[3], words[4])
        } else if words.count == 5 {
            date = (words[2], words[1], words[4], words[3])
        } else {
            return nil
        }
        let clock = date.clock.split(separator: ":").map { UInt8($0).map { Int64($0) } }
        guard let day = UInt8(date.day), (1...31).contains(day),
            let month = months.firstIndex(of: date.month), let written = UInt16(date.year),
            clock.count == 3, let hour = clock[0], let minute = clock[1], let second = clock[2],
            hour < 24, minute < 60, second <= 60
        else { return nil }
        // One of the forms has a year of two digits, which stands for 1970 to 2069.
        let year = Int64(written) + (written < 70 ? 2_000 : written < 100 ? 1_900 : 0)
        let days = daysSince1970(year: year, month: Int64(month) + 1) + Int64(day) - 1
        return WallTime(milliseconds: (days * 86_400 + hour * 3_600 + minute * 60 + second) * 1_000)
    }

    /// The days from 1970 to the first of the month. The calculation begins each year in March, so
    /// that a leap day is the year's last day. From 1 March of the year 0 to 1970 there are 719,468
    /// days.
    private static func daysSince1970(year: Int64, month: Int64) -> Int64 {
        let years = month <= 2 ? year - 1 : year
        // The days from 1 March to this month. The lengths 31, 30, 31, 30, 31 repeat, so five
        // months have 153 days.
        let daysInYear = (153 * ((month + 9) % 12) + 2) / 5
        return 365 * years + years / 4 - years / 100 + years / 400 + daysInYear - 719_468
    }
}
