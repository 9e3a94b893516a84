import FaultTesting

/// A worker's report on one seed, for every subject.
struct SeedReport {
    let violations: [Violation]
    let traceHash: UInt64
    /// Simulated nanoseconds, events, accepted writes, reads or displayed entries, faults,
    /// elections and responses to ZooKeeper clients.
    let numbers: String
    let tail: [String]
    var growth: [GrowthCase] = []
    var checked: [CheckedCase: Int] = [:]
    var faults: [(at: WorldTime, step: PlanStep)] = []
    var findings: [Finding] = []

    init(_ result: SimulationResult) {
        growth = result.growth
        checked = result.checked
        (faults, findings) = (result.faults, result.allFindings)
        violations = result.violations
        traceHash = result.traceHash
        tail = result.tail
        numbers =
            "\(result.simulated.nanoseconds) \(result.eventsCount) \(result.acceptedCount)"
            + " \(result.shownCount) \(result.faultsCount) \(result.electionsCount)"
            + " \(result.coordination.answersCount)"
    }

    init(_ result: RaftRunResult) {
        violations = result.violations
        traceHash = result.traceHash
        tail = result.tail
        numbers =
            "\(result.simulated.nanoseconds) \(result.eventsCount) \(result.writesCount)"
            + " \(result.readsCount) \(result.faultsCount) \(result.electionsCount) 0"
    }

    /// Log runs have no clock, so their time is 0.
    init(_ result: LogRunResult) {
        violations = result.violations
        traceHash = result.traceHash
        tail = result.tail
        numbers =
            "0 \(result.stepsCount) \(result.writesCount) \(result.livesCount)"
            + " \(result.faultsCount) 0 0"
    }
}
