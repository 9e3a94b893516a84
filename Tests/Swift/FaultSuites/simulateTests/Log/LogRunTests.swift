import simulate
import Settings
import TestSupport
import Testing

@Suite("Runs of one node's log")
struct LogRunTests {
    @Test("keep acknowledged data through all crashes", arguments: Workload.seeds(1...20))
    func good(block: UInt64) {
        for seed in block * 5 - 4...block * 5 {
            var run = LogRun(seed: seed)
            let result = run.run()
            #expect(result.violations.isEmpty, "seed \(seed)")
        }
    }

    @Test("include many restarts and many faults")
    func busy() {
        var lives = 0
        var faults = 0
        for seed in 1...20 as ClosedRange<UInt64> {
            var run = LogRun(seed: seed)
            let result = run.run()
            lives += result.livesCount
            faults += result.faultsCount
        }
        #expect(faults > 80)
        #expect(lives > faults)
    }

    @Test("are equal for the same seed and differ for another")
    func repeatable() {
        var hashes: [UInt64] = []
        for seed in [7, 7, 8] as [UInt64] {
            var run = LogRun(seed: seed)
            hashes.append(run.run().traceHash)
        }
        #expect(hashes[0] == hashes[1])
        #expect(hashes[0] != hashes[2])
    }
}

@Suite("Planted faults of the log", .enabled(if: PlantedFault.isAvailable))
struct PlantedLogFaultTests {
    @Test(
        "are found, each of them",
        arguments: [
            PlantedFault.tornTailTakenForDamage, .damageTakenForTornTail,
            .oldReplicaIdKeptAfterDamage, .recreatedGroupSeesOldRecords, .chainNotChecked,
            .checksumNotSeeded, .segmentNameBeforeSync, .termForgottenInSalvage,
        ])
    func finds(fault: PlantedFault) {
        for seed in 1...2_000 as ClosedRange<UInt64> {
            let violations = PlantedFault.plant(fault) {
                var run = LogRun(seed: seed)
                return run.run().violations
            }
            if !violations.isEmpty { return }
        }
        Issue.record("\(fault) is not found")
    }
}
