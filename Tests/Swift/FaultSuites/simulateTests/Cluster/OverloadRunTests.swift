import Base
import FaultTesting
import TestSupport
import Testing
import simulate

@Suite("Runs with an overload")
struct OverloadRunTests {
    private static func run(_ change: (inout FaultPlan) -> Void) -> SimulationResult {
        var plan = FaultPlan(name: "test")
        (plan.shards, plan.clients, plan.operationIntervalMilliseconds) = (1, 16, 1_500)
        (plan.faultSeconds, plan.healSeconds) = (10, 60)
        var step = PlanStep(.overload, atMilliseconds: 7_000)
        (step.on, step.milliseconds) = (.leader(of: ReplicaGroupID(100)), 2_000)
        plan.steps = [step]
        change(&plan)
        var simulation = Simulation(plan: plan, seed: 1)
        return simulation.run()
    }

    @Test("a leader sheds its own clients' messages, and service returns", .needsOptimizer)
    func shedding() {
        let result = Self.run { _ in }
        #expect(result.violations.isEmpty)
        #expect(result.tally[.shedMessages] > 100)
        #expect(result.tally[.overloadsSurvived] == 1)
    }

    @Test("a run fails if its overload cannot begin", .needsOptimizer)
    func withoutSteadyLoad() {
        let result = Self.run { plan in
            var outage = PlanStep(.killAll, atMilliseconds: 0)
            outage.milliseconds = 4_000
            plan.faultSeconds = 4
            plan.steps = [outage, PlanStep(.overload, atMilliseconds: 3_000)]
        }
        #expect(result.violations.map(\.checker) == ["StepsTakeEffect"])
    }
}
