import Base
import FaultTesting
import Settings
import Testing
import simulate

@Suite("With a planted fault, the search for an order", .enabled(if: PlantedFault.isAvailable))
struct PlantedChatFaultTests {
    private static func violatedRules(
        with fault: PlantedFault?, _ plan: FaultPlan, seed: UInt64
    ) -> [String] {
        PlantedFault.plant(fault) {
            var simulation = Simulation(plan: plan, seed: seed)
            return simulation.run().violations.map(\.checker)
        }
    }

    /// After a restart, a new leader answers before it has applied its log, and denies members.
    @Test("finds reads of a leader that is not confirmed, which no other checker sees here")
    func unconfirmedLeader() {
        var plan = FaultPlan(name: "test")
        (plan.faultSeconds, plan.shards, plan.clients, plan.amendPercent) = (12, 1, 8, 60)
        (plan.faultIntervalMilliseconds, plan.operationIntervalMilliseconds) = (1_500, 200)
        (plan.smallLimitsProbability, plan.isSwarm) = (0, false)
        plan.nemeses = [.killLeader, .killAll, .slowDisk]
        // Few seeds have such a read, and each change of the nodes changes which ones. The
        // search begins shortly before a known one.
        let seed = (150...1_500 as ClosedRange<UInt64>).first {
            Set(Self.violatedRules(with: .readAnsweredWithoutRound, plan, seed: $0))
                == ["Linearizable"]
        }
        #expect(seed.map { Self.violatedRules(with: nil, plan, seed: $0) } == [])
    }

    @Test("finds a change of members that is answered before it is in force")
    func earlyAnswer() {
        var plan = FaultPlan(name: "test")
        (plan.faultSeconds, plan.memberPercent, plan.nemeses) = (3, 40, [])
        let seed = (1...100 as ClosedRange<UInt64>).first {
            Self.violatedRules(with: .removalAnsweredBeforeShard, plan, seed: $0)
                .contains("Linearizable")
        }
        #expect(seed.map { Self.violatedRules(with: nil, plan, seed: $0) } == [])
    }
}
