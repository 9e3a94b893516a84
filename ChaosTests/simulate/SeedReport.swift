import FaultTesting

/// A worker's report on one seed, for any kind of run.
struct SeedReport {
    let violations: [Violation]
    let traceHash: UInt64
    /// Simulated nanoseconds, events, acknowledged messages or writes, and faults.
    let numbers: String
    let tail: [String]
    var faults: [(at: WorldTime, step: PlanStep)] = []
    var tally: Tally = Tally()
    /// The numbers that the plan expects, and that the run has not reached.
    var misses: [String] = []

    init(_ result: SimulationResult, of plan: FaultPlan) {
        (faults, tally, misses) = (result.faults, result.tally, plan.misses(in: result.tally))
        violations = result.violations
        traceHash = result.traceHash
        tail = result.tail
        numbers =
            "\(result.simulated.nanoseconds) \(result.eventsCount)"
            + " \(result.tally[.acknowledgedMessages]) \(result.faults.count)"
    }

    init(_ result: RaftRunResult) {
        violations = result.violations
        traceHash = result.traceHash
        tail = result.tail
        numbers =
            "\(result.simulated.nanoseconds) \(result.eventsCount) \(result.writesCount)"
            + " \(result.faultsCount)"
    }

    /// Log runs have no clock, so their time is 0.
    init(_ result: LogRunResult) {
        violations = result.violations
        traceHash = result.traceHash
        tail = result.tail
        numbers = "0 \(result.stepsCount) \(result.writesCount) \(result.faultsCount)"
    }
}
