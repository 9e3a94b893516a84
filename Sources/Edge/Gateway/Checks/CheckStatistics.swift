public import Base
public import ClusterRequests

/// How the app's check works on this node, for metrics and for the problem `check_failing`.
public struct CheckStatistics: Sendable {
    enum Outcome: String, CaseIterable, Sendable {
        case accepted, changed, refused, failed
        /// The app was not asked, because too many checks were running.
        case overloaded
    }

    /// A quiet node may run no further check that would show a repair.
    private static let memory: Duration = .seconds(3_600)
    /// An app that fails only some checks is reported all the time, and not at random.
    private static let memoryAfterAnswer: Duration = .seconds(10)

    /// From the request to its end, of failed checks too.
    public internal(set) var durations = Histogram()
    /// Only used for look-ups.
    private var totals: [Outcome: UInt64] = [:]
    public private(set) var failure: HookFailure?

    /// How many checks have had each outcome.
    public var counts: [(String, UInt64)] {
        Outcome.allCases.map { ($0.rawValue, totals[$0] ?? 0) }
    }

    public func problem(at now: Instant) -> String? {
        guard let failure else { return nil }
        let memory = failure.isFollowedBySuccess ? Self.memoryAfterAnswer : Self.memory
        return now < failure.time + memory ? "the check of messages fails: \(failure.reason)" : nil
    }

    mutating func recordAnswer(_ outcome: Outcome) {
        totals[outcome, default: 0] += 1
        failure?.isFollowedBySuccess = true
    }

    mutating func recordFailure(_ cause: String, at now: Instant) {
        totals[.failed, default: 0] += 1
        failure = HookFailure(cause, at: now)
    }

    mutating func recordOverload() { totals[.overloaded, default: 0] += 1 }
}
