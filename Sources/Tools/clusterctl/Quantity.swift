/// Quantities as people read and write them.
enum Quantity {
    /// Two units at most: `5.2s`, `3m12s`, `4h03m`, `12d04h`.
    static func seconds(_ seconds: Double) -> String {
        guard seconds.isFinite, seconds >= 0, seconds < 1e12 else { return "?" }
        if seconds < 60 { return "\(oneDecimal(seconds))s" }
        let whole = Int(seconds)
        if whole < 3_600 { return "\(whole / 60)m\(twoDigits(whole % 60))s" }
        if whole < 86_400 { return "\(whole / 3_600)h\(twoDigits(whole / 60 % 60))m" }
        return "\(whole / 86_400)d\(twoDigits(whole / 3_600 % 24))h"
    }

    /// Reads hours, minutes and seconds, in this order: `5m`, `1h30m`, `2.5s`.
    static func seconds(in text: String) -> Double? {
        var (rest, seconds) = (text[...], 0.0)
        for (unit, factor): (Character, Double) in [("h", 3_600), ("m", 60), ("s", 1)] {
            let digits = rest.prefix { $0.isNumber || $0 == "." }
            guard let count = Double(digits), rest.dropFirst(digits.count).first == unit
            else { continue }
            (rest, seconds) = (rest.dropFirst(digits.count + 1), seconds + count * factor)
        }
        return rest.isEmpty ? seconds : nil
    }

    /// A duration in words, without rounding: `30 seconds`, `1 day 6 hours`.
    static func words(seconds: Int64) -> String {
        let parts: [(count: Int64, unit: String)] = [
            (seconds / 86_400, "day"), (seconds / 3_600 % 24, "hour"),
            (seconds / 60 % 60, "minute"), (seconds % 60, "second"),
        ]
        let words = parts.filter { $0.count > 0 }.map { "\($0) \($1)\($0 == 1 ? "" : "s")" }
        return words.isEmpty ? "0 seconds" : words.joined(separator: " ")
    }

    /// `1 file`, `2 files`.
    static func counted(_ count: some BinaryInteger, _ one: String, _ many: String) -> String {
        "\(count) \(count == 1 ? one : many)"
    }

    /// A transaction id, as ZooKeeper's tools print it.
    static func zxid(_ zxid: Int64) -> String {
        "0x" + String(UInt64(bitPattern: zxid), radix: 16)
    }

    static func bytes(_ bytes: UInt64) -> String { Self.bytes(estimated: Double(bytes)) }

    static func bytes(estimated bytes: Double) -> String {
        let units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"]
        var (value, unit) = (bytes, 0)
        while value >= 1_024, unit + 1 < units.count {
            value /= 1_024
            unit += 1
        }
        return unit == 0 ? "\(Int(bytes))B" : "\(oneDecimal(value))\(units[unit])"
    }

    static func microseconds(_ microseconds: UInt64) -> String {
        if microseconds < 1_000 { return "\(microseconds)us" }
        if microseconds < 1_000_000 { return "\(oneDecimal(Double(microseconds) / 1_000))ms" }
        return "\(oneDecimal(Double(microseconds) / 1_000_000))s"
    }

    /// `33.3%` for a share of 0.333.
    static func percent(_ share: Double) -> String {
        guard share.isFinite, share >= 0, share <= 1e6 else { return "?" }
        return oneDecimal(share * 100) + "%"
    }

    static func oneDecimal(_ value: Double) -> String {
        let tenths = Int((value * 10).rounded())
        return "\(tenths / 10).\(tenths % 10)"
    }

    private static func twoDigits(_ value: Int) -> String {
        value < 10 ? "0\(value)" : "\(value)"
    }
}
