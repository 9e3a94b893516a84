import Base
import FaultTesting
import simulate
import TestSupport
import Testing

@Suite("Whole runs")
struct SimulationTests {
    private static func run(
        _ seed: UInt64, _ change: (inout FaultPlan) -> Void = { _ in }
    ) -> SimulationResult {
        var plan = FaultPlan(name: "test")
        plan.faultSeconds = 8
        plan.clients = 3
        change(&plan)
        var simulation = Simulation(plan: plan, seed: seed)
        return simulation.run()
    }

    @Test("equal seeds give equal runs, different seeds different ones", .needsOptimizer)
    func determinism() {
        let first = Self.run(7)
        let second = Self.run(7)
        #expect(first.traceHash == second.traceHash)
        #expect(first.eventsCount == second.eventsCount)
        #expect(first.traceHash != Self.run(8).traceHash)
    }

    @Test(
        "no rule is violated with all faults", .needsOptimizer,
        arguments: 1...6 as ClosedRange<UInt64>)
    func faults(seed: UInt64) {
        let result = Self.run(seed)
        #expect(result.violations.isEmpty)
        #expect(!result.faults.isEmpty)
        #expect(result.tally[.acknowledgedMessages] > 0)
    }

    @Test("a run whose nodes are down throughout proves nothing", .needsOptimizer)
    func allDown() {
        var step = PlanStep(.killAll, atMilliseconds: 0)
        step.milliseconds = 8_000
        let result = Self.run(1) { $0.steps = [step] }
        #expect(result.violations.isEmpty)
        #expect(result.tally["AcceptedIsNeverLost"] > 0)
        #expect(FaultPlan(name: "test").misses(in: result.tally) == ["acknowledgedMessages 0 of 1"])
    }

    @Test(
        "a client that reads slowly does not trust its lock", .needsOptimizer,
        arguments: 1...6 as ClosedRange<UInt64>)
    func slowLockHolder(seed: UInt64) throws {
        let text = """
            { faultSeconds: 6, shards: 1, clients: 2, coordinationClients: 2, idleLocks: true,
              operationIntervalMilliseconds: 300, smallLimitsProbability: 0,
              steps: [{ at: 0, do: "slowReader" }, { at: 0, do: "slowReader" },
                      { at: 1, do: "killAll", seconds: 0 }] }
            """
        let plan = try FaultPlan(name: "test", Array(text.utf8), file: "test.json5")
        let result = Self.run(seed) { $0 = plan }
        #expect(result.violations.isEmpty)
        #expect(result.tally["LocksHaveOneHolder"] > 0)
        #expect(result.tally["BusySessionsLive"] > 0)
    }

    @Test("without faults each group elects one leader", .needsOptimizer)
    func calm() {
        let result = Self.run(1) { $0.nemeses = [] }
        #expect(result.violations.isEmpty)
        #expect(result.electionsCount == 4)
        #expect(result.tally["PushesAreWhole"] > result.tally[.acknowledgedMessages])
    }

    @Test(
        "ZooKeeper clients get correct responses with all faults", .needsOptimizer,
        arguments: 11...14 as ClosedRange<UInt64>)
    func coordination(seed: UInt64) {
        let result = Self.run(seed) { $0.coordinationClients = 3 }
        #expect(result.violations.isEmpty)
        #expect(result.coordination.answersCount > 100)
        #expect(result.coordination.sessionsCount >= 3)
        #expect(result.coordination.eventsCount > 0)
    }

    @Test(
        "sessions move between nodes, and expire when their clients sleep too long", .needsOptimizer
    )
    func sessions() {
        var (moves, expiries) = (0, 0)
        for seed in 1...6 as ClosedRange<UInt64> {
            let result = Self.run(seed) {
                $0.coordinationClients = 4
                $0.operationIntervalMilliseconds = 60
                $0.nemeses = [.breakConnections, .pause]
            }
            #expect(result.violations.isEmpty)
            moves += result.coordination.movesCount
            expiries += result.coordination.expiriesCount
        }
        #expect(moves > 0)
        #expect(expiries > 0)
    }

    @Test(
        "a suspended leader is read at, and a held link delivers in the next term", .needsOptimizer,
        arguments: [
            (NemesisKind.suspend, nil, CheckedCase.pagesAtDeposedLeaders),
            (.holdLink, 0, .oldMessagesToFollowers), (.holdLink, 1, .oldMessagesToLeaders),
        ] as [(NemesisKind, Int64?, CheckedCase)])
    func earlierTerms(kind: NemesisKind, value: Int64?, effect: CheckedCase) {
        let result = Self.run(1) { plan in
            var step = PlanStep(kind, atMilliseconds: 4_000)
            (step.on, step.milliseconds) = (.leader(of: ReplicaGroupID(100)), 3_000)
            step.value = value
            (plan.shards, plan.faultSeconds, plan.steps) = (1, 8, [step])
        }
        #expect(result.violations.isEmpty)
        #expect(result.tally[effect] > 0)
    }

    @Test(
        "the value of a step changes the run", .needsOptimizer,
        arguments: [
            (.oneWay, 0, 1), (.slowLinks, 1, 200), (.noise, 1, 50), (.breakConnections, 1, 100),
            (.slowDisk, 1, 200), (.failSync, 1, 20), (.killMidWrite, 1, 40),
        ] as [(NemesisKind, Int64, Int64)])
    func values(kind: NemesisKind, one: Int64, other: Int64) {
        let results = [one, other].map { value in
            Self.run(1) { plan in
                var step = PlanStep(kind, atMilliseconds: 4_000)
                (step.on, step.milliseconds) = (.leader(of: ReplicaGroupID(100)), 2_000)
                step.value = value
                (plan.shards, plan.faultSeconds, plan.steps) = (1, 7, [step])
            }
        }
        #expect(results.flatMap(\.violations) == [])
        #expect(results[0].traceHash != results[1].traceHash)
    }

    @Test("a user undoes commands whose replies are lost", .needsOptimizer)
    func lostReplies() {
        let result = Self.run(1) { plan in
            (plan.shards, plan.hasOpposites) = (1, true)
            var step = PlanStep(.loseReplies, atMilliseconds: 4_000)
            (step.on, step.milliseconds) = (.follower(of: ReplicaGroupID(100)), 2_500)
            (plan.steps, plan.nemeses) = ([step], [])
        }
        #expect(result.violations.isEmpty)
        #expect(result.tally[.undoneCommands] == 6)
    }

    @Test("clients stop waiting for a leader whose disk reads slowly", .needsOptimizer)
    func slowDiskReads() throws {
        let text = """
            { faultSeconds: 45, shards: 1, clients: 4, operationIntervalMilliseconds: 400,
              filePercent: 30, smallLimitsProbability: 0, settings: { history: { sealBytes: 4096 } },
              steps: [{ at: 8, do: "slowDiskReads", on: "leader of g100", seconds: 36 }] }
            """
        let plan = try FaultPlan(name: "test", Array(text.utf8), file: "test.json5")
        let result = Self.run(1) { $0 = plan }
        #expect(result.violations.isEmpty)
        #expect(result.tally[.slowDisksAvoided] == 1)
    }

    @Test("clients read at a leader behind a refusing partition", .needsOptimizer)
    func deposedLeaders() {
        let result: SimulationResult = Self.run(1) { plan in
            (plan.shards, plan.operationIntervalMilliseconds) = (1, 100)
            plan.steps = [0, 3_000, 6_000].map { (time: Int64) -> PlanStep in
                var step: PlanStep = PlanStep(.refusingPartition, atMilliseconds: time)
                (step.on, step.milliseconds) = (.leader(of: ReplicaGroupID(100)), 1_000)
                return step
            }
        }
        #expect(result.violations.isEmpty)
        #expect(result.tally[.pagesAtDeposedLeaders] > 0)
    }

    @Test("clusters of one node and of five work", .needsOptimizer)
    func sizes() {
        for nodes in [1, 5] {
            let result = Self.run(3) {
                $0.nodes = nodes
                $0.coordinationClients = 2
                $0.nemeses = [.killOne, .powerOffAll]
            }
            #expect(result.violations.isEmpty, "\(nodes) nodes")
        }
    }
}
