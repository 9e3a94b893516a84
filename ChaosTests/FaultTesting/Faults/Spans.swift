/// Time intervals that each have a value, and may overlap. `overlapping` finds them by binary
/// search.
public struct Spans<Value: Sendable>: Sendable {
    public typealias Span = (times: ClosedRange<WorldTime>, value: Value)

    /// In the order of their beginnings.
    public let all: [Span]
    /// For each span, the latest end among that span and all earlier ones.
    private var reaches: [WorldTime] = []

    public init(_ spans: [Span]) {
        all = spans.sorted { $0.times.lowerBound < $1.times.lowerBound }
        for span in all { reaches.append(max(span.times.upperBound, reaches.last ?? .start)) }
    }

    /// Each value lasts until the next one begins.
    init(changes: [(at: WorldTime, value: Value)]) {
        let ends = changes.dropFirst().map(\.at) + [FaultLog.never]
        self.init(zip(changes, ends).map { ($0.at...max($0.at, $1), $0.value) })
    }

    public func overlapping(_ times: ClosedRange<WorldTime>) -> [Span] {
        var (low, high) = (0, all.count)
        while low < high {
            let middle = (low + high) / 2
            if reaches[middle] < times.lowerBound { low = middle + 1 } else { high = middle }
        }
        return all[low...].prefix { $0.times.lowerBound <= times.upperBound }
            .filter { $0.times.overlaps(times) }
    }
}

extension ClosedRange<WorldTime> {
    public var nanoseconds: Int64 { upperBound.nanoseconds - lowerBound.nanoseconds }

    /// Such as `from 3.1 s to 14.0 s`.
    public var inWords: String {
        "from \(Nanoseconds.inSeconds(lowerBound.nanoseconds))"
            + (upperBound >= FaultLog.never
                ? " on" : " to \(Nanoseconds.inSeconds(upperBound.nanoseconds))")
    }
}

extension Nanoseconds {
    /// Such as `3.1 s`.
    public static func inSeconds(_ nanoseconds: Int64) -> String {
        let tenths = max(0, nanoseconds) / (second / 10)
        return "\(tenths / 10).\(tenths % 10) s"
    }
}
