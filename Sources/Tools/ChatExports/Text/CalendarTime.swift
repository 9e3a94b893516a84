/// A time in the form of ISO 8601, such as `2024-03-09T16:00:00.5+01:00`.
struct CalendarTime {
    /// Milliseconds since 1970. A time without a zone is treated as UTC.
    let milliseconds: Int64
    let hasZone: Bool

    init?(_ text: String) {
        let bytes = Array(text.utf8)
        func number(_ start: Int, _ count: Int = 2) -> Int? {
            let digits = bytes.dropFirst(start).prefix(count)
            guard digits.count == count, digits.allSatisfy({ $0 &- 0x30 < 10 }) else { return nil }
            return digits.reduce(0) { 10 * $0 + Int($1 - 0x30) }
        }
        guard let year = number(0, 4), let month = number(5), let day = number(8),
            let days = Self.days(year: year, month: month, day: day), let hour = number(11),
            let minute = number(14), let second = number(17), hour < 24, minute < 60, second <= 60
        else { return nil }
        var (end, total) = (19, (((days * 24 + hour) * 60 + minute) * 60 + second) * 1_000)
        if bytes.dropFirst(end).first == UInt8(ascii: ".") {
            var weight = 100
            end += 1
            while let digit = number(end, 1) {
                (total, weight, end) = (total + digit * weight, weight / 10, end + 1)
            }
        }
        hasZone = end < bytes.count
        if hasZone, bytes[end] != UInt8(ascii: "Z") {
            guard "+-".utf8.contains(bytes[end]), let hours = number(end + 1) else { return nil }
            let minutes = hours * 60 + (number(end + 4) ?? number(end + 3) ?? 0)
            total += minutes * (bytes[end] == UInt8(ascii: "-") ? 60_000 : -60_000)
        }
        milliseconds = Int64(total)
    }

    /// The date in days since 1970; nil if there is no such day.
    static func days(year: Int, month: Int, day: Int) -> Int? {
        // The first day of the month. This counts years from March, so that a leap day comes last.
        // The division by 5 sums the months' lengths, and 719,468 moves day 0 to 1970.
        func first(of month: Int) -> Int {
            let (year, month) = month < 3 ? (year - 1, month + 9) : (year, month - 3)
            return 365 * year + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 - 719_468
        }
        guard (1...12).contains(month), day >= 1, day <= first(of: month + 1) - first(of: month)
        else { return nil }
        return first(of: month) + day - 1
    }
}
