extension WallTime {
    /// ISO 8601 in UTC, to the millisecond.
    public var iso8601: String {
        var (days, milliseconds) = milliseconds.quotientAndRemainder(dividingBy: 86_400_000)
        if milliseconds < 0 { (days, milliseconds) = (days - 1, milliseconds + 86_400_000) }
        let (year, month, day) = Self.date(daysSince1970: days)
        let seconds = milliseconds / 1_000
        return "\(Self.padded(year, 4))-\(Self.padded(month, 2))-\(Self.padded(day, 2))T"
            + "\(Self.padded(seconds / 3_600, 2)):\(Self.padded(seconds / 60 % 60, 2))"
            + ":\(Self.padded(seconds % 60, 2)).\(Self.padded(milliseconds % 1_000, 3))Z"
    }

    /// As in HTTP: `Sun, 06 Nov 1994 08:49:37 GMT` (RFC 9110 §5.6.7). Not before 1970.
    public var httpDate: String {
        let time = WallTime(milliseconds: max(0, milliseconds))
        let days = time.milliseconds / 86_400_000
        let (year, month, day) = Self.date(daysSince1970: days)
        let weekday = "ThuFriSatSunMonTueWed".dropFirst(3 * Int(days % 7)).prefix(3)
        let name = "JanFebMarAprMayJunJulAugSepOctNovDec".dropFirst(3 * Int(month - 1)).prefix(3)
        let clock = time.iso8601.dropLast(".000Z".count).suffix(8)
        return "\(weekday), \(Self.padded(day, 2)) \(name) \(year) \(clock) GMT"
    }

    private static func padded(_ number: Int64, _ width: Int) -> String {
        let digits = String(number)
        return String(repeating: "0", count: max(0, width - digits.count)) + digits
    }

    /// The date in the Gregorian calendar, by Howard Hinnant's algorithm "civil_from_days". It
    /// counts in cycles (`era`) of 400 years, which have 146,097 days. Its years begin on 1 March,
    /// so that a leap day comes last. From 1 March of the year 0 to 1970 there are 719,468 days.
    private static func date(daysSince1970: Int64) -> (year: Int64, month: Int64, day: Int64) {
        let days = daysSince1970 + 719_468
        let era = days / 146_097
        let dayOfEra = days % 146_097
        let year =
            (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * year + year / 4 - year / 100)
        let shifted = (5 * dayOfYear + 2) / 153
        let day = dayOfYear - (153 * shifted + 2) / 5 + 1
        let month = shifted < 10 ? shifted + 3 : shifted - 9
        return (year + era * 400 + (month <= 2 ? 1 : 0), month, day)
    }
}
