/// Formats numbers for people.
public enum Figure {
    /// With two decimals; "-" for values that are not finite or negative.
    public static func hundredths(_ value: Double) -> String { text(value, parts: 100) }

    /// With three decimals; "-" for values that are not finite or negative.
    public static func thousandths(_ value: Double) -> String { text(value, parts: 1_000) }

    /// - Parameter parts: 100 for two decimals, 1,000 for three.
    private static func text(_ value: Double, parts: UInt64) -> String {
        guard value.isFinite, value >= 0, value < 1e15 else { return "-" }
        let count = UInt64(value * Double(parts) + 0.5)
        // Adding `parts` and dropping the first digit pads the decimals with leading zeros.
        return "\(count / parts).\(String(parts + count % parts).dropFirst())"
    }

    public static func microseconds(_ count: UInt64) -> String {
        switch count {
        case ..<1_000: "\(count) us"
        case ..<1_000_000: "\(hundredths(Double(count) / 1_000)) ms"
        default: "\(hundredths(Double(count) / 1_000_000)) s"
        }
    }
}
