public import Base

/// A node's main measurements over a period: rates, such as messages per second, and levels, such
/// as the users online. The figures of several nodes add up to those of the cluster.
public struct Figures: AdminShape {
    /// A rate is per second.
    public enum Series: Int, CaseIterable, Sendable {
        // Rates. `refused` counts all errors sent to clients, and `failed` only those with status
        // 429 or 5xx. `pushes` counts entries pushed to sessions, and `syncs` the syncs of the log.
        case messages, requests, refused, failed, pushes, reconnects, cpuSeconds, syncs, syncSeconds
        // Levels.
        case users, sessions, memoryBytes, diskFreeBytes, diskUsedBytes

        fileprivate var isRate: Bool { rawValue < Self.users.rawValue }

        fileprivate var key: StaticString {
            switch self {
            case .messages: "messages"
            case .requests: "requests"
            case .refused: "refused"
            case .failed: "failed"
            case .pushes: "pushes"
            case .reconnects: "reconnects"
            case .cpuSeconds: "cpu_seconds"
            case .syncs: "syncs"
            case .syncSeconds: "sync_seconds"
            case .users: "users"
            case .sessions: "sessions"
            case .memoryBytes: "memory_bytes"
            case .diskFreeBytes: "disk_free_bytes"
            case .diskUsedBytes: "disk_used_bytes"
            }
        }
    }

    private static let seriesCount = Series.allCases.count
    /// The values that the decoder accepts. The bound keeps sums of values finite.
    private static let valueRange = 0.0...1e18

    /// The values of all `Series`, followed by a cumulative histogram: for each time in
    /// `Metric.boundsMicroseconds`, how many sends of messages were answered within that time.
    private var values = [Double](
        repeating: 0, count: seriesCount + Metric.boundsMicroseconds.count)

    public init() {}

    public subscript(series: Series) -> Double {
        get { values[series.rawValue] }
        set { values[series.rawValue] = newValue }
    }

    /// Sets `messages` and the histogram from the measured durations of sends.
    public mutating func count(sends: Histogram) {
        self[.messages] = Double(sends.count)
        for (index, bound) in zip(Self.seriesCount..., Metric.boundsMicroseconds) {
            values[index] = Double(sends.count(withinMicroseconds: bound))
        }
    }

    /// Turns two readings with totals since the start into the rates between them. Levels keep
    /// their values. The histogram's counts, which have no `Series`, become rates too.
    public func rates(since earlier: Figures, seconds: Double) -> Figures {
        var rates = self
        for index in values.indices where Series(rawValue: index)?.isRate != false {
            rates.values[index] = max(0, values[index] - earlier.values[index]) / seconds
        }
        return rates
    }

    public mutating func add(_ other: Figures) {
        for index in values.indices { values[index] += other.values[index] }
    }

    /// A percentile of the time of a send: the time within which the fraction `share` of the sends
    /// were answered. It is interpolated between the histogram's bounds. Nil without sends.
    public func sendSeconds(share: Double) -> Double? {
        let rank = share * self[.messages]
        guard rank > 0 else { return nil }
        var lower = (seconds: 0.0, count: 0.0)
        for (count, bound) in zip(values[Self.seriesCount...], Metric.boundsMicroseconds) {
            let seconds = Double(bound) / 1e6
            if count >= rank {
                let part = (rank - lower.count) / (count - lower.count)
                return lower.seconds + (seconds - lower.seconds) * part
            }
            lower = (seconds, count)
        }
        return lower.seconds
    }

    /// Nil without syncs.
    public var meanSyncSeconds: Double? {
        self[.syncs] > 0 ? self[.syncSeconds] / self[.syncs] : nil
    }

    public func writeMembers(into json: inout JSONWriter) {
        func member(_ key: StaticString, _ number: Double?) {
            json.key(key)
            if let number { json.value(number) } else { json.null() }
        }
        for series in Series.allCases { member(series.key, self[series]) }
        member("send_p50_seconds", sendSeconds(share: 0.5))
        member("send_p99_seconds", sendSeconds(share: 0.99))
        json.key("send_buckets")
        json.beginArray()
        for count in values[Self.seriesCount...] { json.value(count) }
        json.endArray()
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "figures")
        let given =
            Series.allCases.map { fields.value($0.key) ?? 0 }
            + (fields.value("send_buckets")?.array ?? [])
        for (index, value) in zip(values.indices, given) {
            guard let number = value.double, Self.valueRange.contains(number) else {
                throw .invalidField("figures", expected: "numbers from 0 to 1e18")
            }
            values[index] = number
        }
    }
}
