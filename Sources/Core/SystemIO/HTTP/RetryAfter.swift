public import Base

/// The field `Retry-After` (RFC 9110 §10.2.3).
public enum RetryAfter {
    /// The longest wait, so that a wrong value or clock cannot stop requests to a server for long.
    private static let secondsMaximum: Int64 = 3_600

    /// The wait that seconds or a date ask for, from zero to one hour; nil for another value.
    public static func delay(_ value: String, at now: WallTime) -> Duration? {
        let words = value.lowercased().split { " \t,".contains($0) }
        if words.count == 1, words[0].utf8.allSatisfy({ (0x30...0x39).contains($0) }) {
            return .seconds(min(Int64(words[0]) ?? .max, secondsMaximum))
        }
        guard let time = WallTime(httpDate: value) else { return nil }
        return .milliseconds(
            min(max(0, time.milliseconds - now.milliseconds), secondsMaximum * 1_000))
    }
}
