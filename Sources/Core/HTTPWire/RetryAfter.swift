public import Base

/// The field `Retry-After` (RFC 9110 §10.2.3).
public enum RetryAfter {
    /// A wrong value or clock must not silence a receiver for longer.
    private static let secondsMaximum: Int64 = 3_600
    private static let months = "jan feb mar apr may jun jul aug sep oct nov dec".split(
        separator: " ")

    /// The wait that seconds or a date ask for, from zero to one hour; nil for another value.
    public static func delay(_ value: String, at now: WallTime) -> Duration? {
        let words = value.lowercased().split { " \t,".contains($0) }
        if words.count == 1, words[0].utf8.allSatisfy({ (0x30...0x39).contains($0) }) {
            return .seconds(min(Int64(words[0]) ?? .max, secondsMaximum))
        }
        guard let seconds = secondsSince1970(words.flatMap { $0.split(separator: "-") }) else {
            return nil
        }
        return .milliseconds(
            min(max(0, seconds * 1_000 - now.milliseconds), secondsMaximum * 1_000))
    }

    /// Source: RFC 9110 §5.6.7 — a recipient reads all three forms of a date.
    private static func secondsSince1970(_ words: [Substring]) -> Int64? {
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
        let year = Int64(written) + (written < 70 ? 2_000 : written < 100 ? 1_900 : 0)
        let days = daysSince1970(year: year, month: Int64(month) + 1) + Int64(day) - 1
        return days * 86_400 + hour * 3_600 + minute * 60 + second
    }

    /// To the first of the month. Years count from March, so that a leap day is their last.
    private static func daysSince1970(year: Int64, month: Int64) -> Int64 {
        let years = month <= 2 ? year - 1 : year
        let daysInYear = (153 * ((month + 9) % 12) + 2) / 5
        return 365 * years + years / 4 - years / 100 + years / 400 + daysInYear - 719_468
    }
}
