import FaultTesting
import simulate
import TestSupport
import Testing

@Suite("One replicated log")
struct RaftRunTests {
    @Test("two runs of a seed are equal, and another seed gives another run")
    func determinism() {
        var (first, second, other) = (RaftRun(seed: 7), RaftRun(seed: 7), RaftRun(seed: 8))
        let result = first.run()
        #expect(result.traceHash == second.run().traceHash)
        #expect(result.traceHash != other.run().traceHash)
    }

    @Test("no rule is broken with all faults", arguments: Workload.seeds(1...20))
    func faults(seed: UInt64) {
        var run = RaftRun(seed: seed)
        let result = run.run()
        #expect(result.violations.isEmpty)
        #expect(result.writesCount > 0)
    }

    @Test("without faults there is one election, and reads are answered")
    func calm() {
        var layout = RaftLayout()
        layout.faultSeconds = 20
        var run = RaftRun(seed: 1, layout: layout)
        let result = run.run()
        #expect(result.violations.isEmpty)
        #expect(result.electionsCount == 1)
        #expect(result.readsCount > 0)
    }

    @Test("configurations change and disks are wiped", arguments: 1...5 as ClosedRange<UInt64>)
    func members(seed: UInt64) {
        var layout = RaftLayout()
        layout.spares = 3
        layout.faultSeconds = 20
        layout.faults = [
            .changeConfiguration, .changeConfiguration, .wipe, .killLeader, .transferStorm,
        ]
        var run = RaftRun(seed: seed, layout: layout)
        let result = run.run()
        #expect(result.violations.isEmpty)
        #expect(result.changesCount > layout.initialVoters)
    }

    @Test("a living leader that refuses connections is replaced, and answers no stale read")
    func refusingLeader() {
        var layout = RaftLayout()
        layout.faultSeconds = 20
        layout.faults = [.refusingLeader]
        var run = RaftRun(seed: 1, layout: layout)
        let result = run.run()
        #expect(result.violations.isEmpty)
        #expect(result.deposedReadsCount > 0)
    }

    // MARK: Clocks of very different rates

    /// The runs above let clock rates differ by only a tenth.
    private static func skewed(_ seed: UInt64) -> [Violation] {
        var layout = RaftLayout()
        layout.initialVoters = 5
        layout.faultSeconds = 30
        layout.faultInterval = 200 * Nanoseconds.millisecond
        layout.driftMaximum = 900_000
        layout.faults = [.clockDrift, .clockDrift, .clockDrift, .isolateLeader, .oneWay, .cutPair]
        var run = RaftRun(seed: seed, layout: layout)
        return run.run().violations
    }

    @Test("clocks can cost progress, but never safety", .needsOptimizer)
    func safetyNeedsNoClock() {
        let violations = (1...20 as ClosedRange<UInt64>).flatMap(Self.skewed)
        #expect(violations.allSatisfy { $0.checker == "WorkCompletes" }, "\(violations)")
    }
}
