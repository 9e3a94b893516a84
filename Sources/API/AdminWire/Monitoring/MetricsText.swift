public import Base

/// Writes the response to `/metrics`.
///
/// Source: Prometheus text-based exposition format 0.0.4.
public struct MetricsText: Sendable {
    public static let contentType = "text/plain; version=0.0.4; charset=utf-8"

    /// The samples of one metric.
    public enum Reading: Sendable {
        /// Each sample has one text for each of the metric's labels.
        case samples([(labels: [String], value: Double)])
        case durations(Histogram)

        public static func number(_ value: Double) -> Reading { .samples([([], value)]) }
        public static func count(_ value: some BinaryInteger) -> Reading { .number(Double(value)) }
    }

    private var writer = ByteWriter(reserving: 16_384)

    public init() {}

    public mutating func write(_ metric: Metric, _ reading: Reading) {
        let name = metric.name
        line("# HELP \(name) \(metric.help)\n# TYPE \(name) \(metric.kind.rawValue)")
        switch reading {
        case .samples(let samples):
            for (labels, value) in samples {
                let pairs = zip(metric.labels, labels).map { "\($0)=\"\(Self.escape($1))\"" }
                let braces = pairs.isEmpty ? "" : "{\(pairs.joined(separator: ","))}"
                line("\(name)\(braces) \(value)")
            }
        case .durations(let histogram):
            for bound in Metric.boundsMicroseconds {
                let count = histogram.count(withinMicroseconds: bound)
                line("\(name)_bucket{le=\"\(Double(bound) / 1e6)\"} \(count)")
            }
            line("\(name)_bucket{le=\"+Inf\"} \(histogram.count)")
            line("\(name)_sum \(Double(histogram.sumMicroseconds) / 1e6)")
            line("\(name)_count \(histogram.count)")
        }
    }

    public mutating func take() -> Bytes { writer.take() }

    private mutating func line(_ text: String) { writer.writeRaw(Bytes(text + "\n")) }

    private static func escape(_ text: String) -> String {
        var escaped = ""
        for character in text.unicodeScalars {
            switch character {
            case "\\": escaped += "\\\\"
            case "\"": escaped += "\\\""
            case "\n": escaped += "\\n"
            default: escaped.unicodeScalars.append(character)
            }
        }
        return escaped
    }
}
