import Base
import SystemIO

/// A time in the form of ISO 8601, such as `2024-03-09T16:00:00.5+01:00`.
struct CalendarTime {
    /// Milliseconds since 1970. A time without a zone is treated as UTC.
    let milliseconds: Int64
    let hasZone: Bool

    init?(_ text: String) {
        // strptime knows no fraction of a second. It is cut off after three digits and not rounded,
        // because the ids of imports contain times.
        let (start, rest): (Substring, Substring) = (text.prefix(19), text.dropFirst(19))
        let digits: Substring = rest.first == "." ? rest.dropFirst().prefix(while: \.isNumber) : ""
        let zone: Substring = rest.dropFirst(rest.first == "." ? 1 + digits.count : 0)
        hasZone = !zone.isEmpty
        let format: String = (start.contains(" ") ? "%F %T" : "%FT%T") + (hasZone ? "%z" : "")
        guard let time: WallTime = WallTime(String(start + zone), format: format),
            let fraction: Int64 = Int64((digits + "000").prefix(3))
        else { return nil }
        milliseconds = time.milliseconds + fraction
    }
}
