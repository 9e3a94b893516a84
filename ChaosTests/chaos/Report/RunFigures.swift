import Base
import FaultTesting

/// What the clients of a run experienced, in all and during each fault.
struct RunFigures {
    /// What the clients experienced during one or more faults.
    struct Impact {
        /// In nanoseconds. Nil without probes, or without messages.
        let longestPause: Int64?
        let latencyP99: Int64?
        /// The codes that `clusterctl problems` listed.
        let problems: [String]
    }

    /// Clients feel a short fault only after its end.
    private static let aftermath = Nanoseconds.second

    /// From the sending of each acknowledged message to its answer.
    let acknowledged: [ClosedRange<WorldTime>]
    /// When the last probe began. Nil without probes.
    let loadEnded: WorldTime?
    private let latencies: Spans<Int64>
    private let pauses: Spans<Int64>
    private let listings: Spans<[String]>

    init(_ record: RunRecord) {
        acknowledged = record.history.sends.filter { $0.acceptedAt != nil }.map {
            $0.invoked...max($0.invoked, $0.completed ?? $0.invoked)
        }
        loadEnded = record.history.calls.last { $0.op == Probe.op }?.invoked
        // Leave out later messages. After the load, each client queues a last message for each chat
        // at once, so these wait in its own queue.
        let last = loadEnded ?? FaultLog.never
        latencies = Spans(
            acknowledged.filter { $0.lowerBound <= last }.map { ($0, $0.nanoseconds) })
        pauses = Spans(Self.pauses(in: record).map { ($0, $0.nanoseconds) })
        listings = Spans(record.log.listings.map { ($0.times, $0.problems.map(\.code)) })
    }

    /// The waits of each group's probes at all nodes together, and at each unharmed node alone.
    private static func pauses(in record: RunRecord) -> [ClosedRange<WorldTime>] {
        let harms = record.harms
        return record.plan.groups.flatMap { group in
            let probes = Probe.all(of: group, in: record.history)
            return Probe.waits(of: probes).map(\.times)
                + record.plan.nodeIDs.enumerated().flatMap { index, node in
                    Probe.waits(of: probes.filter { $0.node == index }).map(\.times).filter {
                        !harms.overlapping($0).contains { $0.value == node }
                    }
                }
        }
    }

    var longestPause: Int64? { pauses.all.map(\.value).max() }

    func latency(percent: Int) -> Int64? {
        Self.percentile(percent, of: latencies.all.map(\.value))
    }

    func impact(of faults: [FaultLog.Fault]) -> Impact {
        let times = faults.map { $0.began...$0.times.upperBound.advanced(by: Self.aftermath) }
        // A message may overlap several faults, and counts once.
        let messages = Set(times.flatMap(latencies.overlapping).map(\.times))
        return Impact(
            longestPause: times.flatMap(pauses.overlapping).map(\.value).max(),
            latencyP99: Self.percentile(99, of: messages.map(\.nanoseconds)),
            problems: Set(times.flatMap(listings.overlapping).flatMap(\.value)).sorted())
    }

    /// By the nearest rank. Nil without values.
    static func percentile(_ percent: Int, of values: [Int64]) -> Int64? {
        values.isEmpty ? nil : values.sorted()[(values.count * percent + 99) / 100 - 1]
    }

    /// Such as `4.2 ms`, `420 ms` or `4.2 s`.
    static func text(_ nanoseconds: Int64?) -> String {
        guard let nanoseconds else { return "-" }
        let tenths = nanoseconds / (Nanoseconds.millisecond / 10)
        if tenths < 100 { return "\(tenths / 10).\(tenths % 10) ms" }
        return tenths < 10_000 ? "\(tenths / 10) ms" : Nanoseconds.inSeconds(nanoseconds)
    }
}

extension FaultLog {
    /// The faults of each kind. The kind that came first is first.
    var faultsByKind: [[Fault]] {
        Dictionary(grouping: faults, by: \.step.kind).values.sorted {
            ($0[0].began, $0[0].step.kind.rawValue) < ($1[0].began, $1[0].step.kind.rawValue)
        }
    }
}
