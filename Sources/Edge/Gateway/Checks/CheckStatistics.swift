public import Base
public import ClusterRequests

/// The outcomes of the app's check on this node. Operators see them in metrics, and as the problem
/// `check_failing`.
public struct CheckStatistics: Sendable {
    enum Outcome: String, CaseIterable, Sendable {
        case accepted, changed, refused, failed
        /// The app was not asked, because too many checks were running.
        case overloaded
    }

    /// How long a failure is reported if no check has succeeded since. It must expire, because a
    /// quiet node may run no further check that would show that the app works again.
    private static let reportedDuration: Duration = .seconds(3_600)
    /// How long a failure is reported after a later success. So an app that fails only some checks
    /// is reported steadily, and the problem does not come and go.
    private static let reportedDurationAfterSuccess: Duration = .seconds(10)

    /// The durations of the requests to the app, including failed ones.
    public internal(set) var durations = Histogram()
    /// Never iterated, because a dictionary's order is random.
    private var totals: [Outcome: UInt64] = [:]
    public private(set) var failure: HookFailure?

    /// How many checks have had each outcome.
    public var counts: [(String, UInt64)] {
        Outcome.allCases.map { ($0.rawValue, totals[$0] ?? 0) }
    }

    public func problem(at now: Instant) -> String? {
        guard let failure else { return nil }
        let duration =
            failure.isFollowedBySuccess ? Self.reportedDurationAfterSuccess : Self.reportedDuration
        return now < failure.time + duration
            ? "the check of messages fails: \(failure.reason)" : nil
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
