import Coordination
import CoordinationService
import Settings
import TestSupport
import Testing
import Base

@Suite("Random histories")
struct RandomHistoryTests {
    @Test("random histories violate no invariant", arguments: Workload.seeds(0..<60))
    func seeds(seed: Int) throws {
        var history = RandomHistory(seed: UInt64(seed)) { _ in }
        try history.run(steps: 2_000)
        #expect(history.violations.isEmpty, "seed \(seed)")
        #expect(history.ensemble.log.count > 30)
    }

    @Test(
        "random histories reveal every planted fault", .enabled(if: PlantedFault.isAvailable),
        arguments: [
            PlantedFault.readBeforeEarlierWrite, .wrongPasswordKicksOwner,
            .touchesOfOtherNodesIgnored,
        ])
    func planted(fault: PlantedFault) throws {
        var found: String?
        for seed in 0..<500 as Range<UInt64> where found == nil {
            var history = RandomHistory(seed: seed) { _ in }
            try PlantedFault.plant(fault) { try history.run(steps: 2_000) }
            found = history.violations.first
        }
        #expect(found != nil, "\(fault)")
    }
}
