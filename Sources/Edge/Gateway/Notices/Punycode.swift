/// Writes one label of a domain name in ASCII (RFC 3492).
package enum Punycode {
    // Source: RFC 3492 §5.
    private static let digits = Array("abcdefghijklmnopqrstuvwxyz0123456789".utf8)
    private static let base = 36
    private static let thresholds = 1...26
    private static let (skew, damp, initialBias) = (38, 700, 72)
    private static let firstNonASCII = 0x80

    /// Encodes the label, without the prefix `xn--`. The time is quadratic in the label's length.
    ///
    /// The ASCII characters come first. Each other character, by rising code point, follows as the
    /// distance from the previous insertion to its own (§6.3).
    package static func encode(_ label: String) -> String {
        let points = label.unicodeScalars.map { Int($0.value) }
        var output = points.filter { $0 < firstNonASCII }.map { UInt8($0) }
        let asciiCount = output.count
        if asciiCount > 0 { output.append(UInt8(ascii: "-")) }
        var (doneCount, next, delta, bias) = (asciiCount, firstNonASCII, 0, initialBias)
        while let lowest = points.filter({ $0 >= next }).min() {
            delta += (lowest - next) * (doneCount + 1)
            for point in points {
                if point < lowest { delta += 1 }
                guard point == lowest else { continue }
                output += number(delta, bias: bias)
                let damped = delta / (doneCount == asciiCount ? damp : 2)
                doneCount += 1
                (bias, delta) = (adaptedBias(for: damped + damped / doneCount), 0)
            }
            (next, delta) = (lowest + 1, delta + 1)
        }
        return String(decoding: output, as: UTF8.self)
    }

    /// An integer of variable length, which ends with a digit below its threshold (§3.3).
    private static func number(_ value: Int, bias: Int) -> [UInt8] {
        var (rest, output) = (value, [UInt8]())
        while true {
            let unclamped = base * (output.count + 1) - bias
            let threshold = min(max(unclamped, thresholds.lowerBound), thresholds.upperBound)
            guard rest >= threshold else { return output + [digits[rest]] }
            let parts = (rest - threshold).quotientAndRemainder(dividingBy: base - threshold)
            output.append(digits[threshold + parts.remainder])
            rest = parts.quotient
        }
    }

    /// Source: RFC 3492 §6.1.
    private static func adaptedBias(for scaledDelta: Int) -> Int {
        let divisor = base - thresholds.lowerBound
        var (rest, bias) = (scaledDelta, 0)
        while rest > divisor * thresholds.upperBound / 2 {
            rest /= divisor
            bias += base
        }
        return bias + (divisor + 1) * rest / (rest + skew)
    }
}
