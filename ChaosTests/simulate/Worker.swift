import Base
import FaultTesting
import Glibc
import Settings

/// Runs seeds one after the other and prints a line for each result, which the supervisor reads.
struct Worker {
    /// A run that takes more CPU time is in an endless loop. `SIGPROF` then ends the process.
    /// A limit on real time would fail good seeds on a busy machine.
    static let runSecondsMaximum = 900

    let options: Options
    let plan: FaultPlan

    /// - Returns: whether all seeds passed.
    func run() -> Bool {
        var isGood = true
        var seed = options.seeds.lowerBound
        while seed <= options.seeds.upperBound {
            report("begin \(seed)")
            if !run(seed: seed) {
                isGood = false
                if !options.keepsGoing { return false }
            }
            let (next, hasOverflowed) = seed.addingReportingOverflow(options.stride)
            if hasOverflowed { break }
            seed = next
        }
        return isGood
    }

    private func run(seed: UInt64) -> Bool {
        let result = simulate(seed, options.isVerbose ? .everything : .hashOnly)
        let lines: [String] = SearchReport.lines(of: result, seed: seed)
        if !lines.isEmpty { report(lines.joined(separator: "\n")) }
        if !options.isOnce, result.violations.isEmpty {
            let again = simulate(seed, .hashOnly)
            if again.traceHash != result.traceHash {
                let hashes = "\(result.traceHash) and \(again.traceHash)"
                report("bad \(seed) RunsAreEqual: two runs of the seed have the traces \(hashes)")
                report("end \(seed)")
                return false
            }
        }
        guard result.violations.isEmpty else {
            for violation in result.violations.prefix(5) { report("bad \(seed) \(violation)") }
            // For mixed seeds, the supervisor prints the failed plan instead of the last events.
            if !options.isVerbose, options.planted == nil, options.subject != .mixed {
                reportTail(seed)
            }
            report("end \(seed)")
            return false
        }
        if !result.misses.isEmpty {
            report("missed \(seed) " + result.misses.joined(separator: ", "))
        }
        report("good \(seed) \(result.numbers) \(result.traceHash)")
        return true
    }

    /// Runs the seed again to print its last events.
    private func reportTail(_ seed: UInt64) {
        for line in simulate(seed, .tail(40)).tail { report("tail \(seed) \(line)") }
    }

    private func simulate(_ seed: UInt64, _ detail: Transcript.Detail) -> SeedReport {
        // A verbose run has no limit, because printing all events can cost more than the run.
        if !options.isVerbose { limitProcessorTime(seconds: Self.runSecondsMaximum) }
        defer { limitProcessorTime(seconds: 0) }
        return PlantedFault.plant(options.planted) { runSubject(seed, detail) }
    }

    /// Zero removes the limit.
    private func limitProcessorTime(seconds: Int) {
        var timer = itimerval(
            it_interval: timeval(), it_value: timeval(tv_sec: seconds, tv_usec: 0))
        let status = setitimer(__itimer_which_t(ITIMER_PROF.rawValue), &timer, nil)
        invariant(status == 0, "setitimer failed with errno \(errno)")
    }

    private func runSubject(_ seed: UInt64, _ detail: Transcript.Detail) -> SeedReport {
        switch options.subject {
        case .raft:
            var run = RaftRun(seed: seed, detail: detail)
            return SeedReport(run.run())
        case .log:
            var run = LogRun(seed: seed, detail: detail)
            return SeedReport(run.run())
        case .history:
            var run = HistoryRun(seed: seed, detail: detail)
            run.checksInvariants = options.checksInvariants
            return SeedReport(run.run())
        case .cluster, .mixed:
            let plan: FaultPlan = options.subject == .mixed ? MixedPlan.plan(seed: seed) : plan
            var simulation = Simulation(plan: plan, seed: seed, detail: detail)
            simulation.checksInvariants = options.checksInvariants
            return SeedReport(simulation.run(), of: plan)
        }
    }

    private func report(_ line: String) {
        print(line)
        fflush(nil)
    }
}
