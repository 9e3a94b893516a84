import Base
import FaultTesting
import TestSupport
import Testing
import simulate

@Suite("Runs with growth")
struct GrowthTests {
    private static func run(_ change: (inout FaultPlan) -> Void) -> SimulationResult {
        var plan = FaultPlan(name: "test")
        (plan.faultSeconds, plan.healSeconds, plan.clients, plan.nemeses) = (12, 60, 3, [])
        plan.operationIntervalMilliseconds = 400
        change(&plan)
        var simulation = Simulation(plan: plan, seed: 1)
        return simulation.run()
    }

    @Test("the operator splits a group, and then a successor", .needsOptimizer)
    func splits() {
        let result = Self.run { ($0.shards, $0.splits, $0.faultSeconds) = (1, 4, 25) }
        #expect(result.violations.isEmpty)
        #expect(result.tally[.messageSplits] == 1)
        #expect(result.tally[.repeatedMessageSplits] > 0)
    }

    @Test(
        "acquaintances see the effects of their calls while membership groups are split",
        .needsOptimizer)
    func accounts() {
        let result = Self.run {
            ($0.shards, $0.accountSplits, $0.acquaintances, $0.faultSeconds) = (1, 2, 4, 8)
        }
        #expect(result.violations.isEmpty, "\(result.violations)")
        #expect(result.tally[.accountSplits] == 1)
    }

    @Test("a cluster serves without one of three zones", .needsOptimizer)
    func zones() {
        let result = Self.run { ($0.nodes, $0.zones, $0.faultSeconds) = (6, 3, 2) }
        #expect(result.violations.isEmpty, "\(result.violations)")
    }

    @Test("late nodes join from seeds", .needsOptimizer)
    func joins() {
        let result = Self.run { ($0.nodes, $0.lateNodes, $0.nodeChanges) = (5, 2, 1) }
        #expect(result.violations.isEmpty)
        #expect(result.tally[.nodesJoined] == 2)
    }
}
