import Settings
import Raft
import Testing

/// The adversary must be able to find what it is for.
@Suite(.enabled(if: PlantedFault.isAvailable)) struct PlantedFaultTests {
    @Test(
        "the adversary finds a planted fault",
        arguments: [
            PlantedFault.voteNotPersisted, .acknowledgementBeforeSync, .oldTermCommittedByCounting,
            .matchingPrefixTruncated, .preVoteCountedAsVote, .candidateAsksBeforePersist,
            .commitBeyondVerifiedMatch, .learnerCounted, .jointNeedsOnlyNewMajority,
            .jointNeedsOnlyOldMajority, .configurationInForceWhenCommittedOnly,
            .truncatedConfigurationKept, .secondChangeAllowed, .changeBeforeOwnTermCommits,
            .snapshotWithoutConfiguration, .wipedDiskVotesAsOld, .readBeforeOwnTermCommits,
        ])
    func finds(fault: PlantedFault) {
        #expect(PlantedFault.plant(fault, during: findsViolation), "\(fault) is not found")
    }

    private func findsViolation() -> Bool {
        for seed in 1...6_000 {
            var adversary = RandomizedTests.Adversary(
                voters: [3, 5, 3, 4, 2][seed % 5], spares: seed % 2 * 2, seed: UInt64(seed))
            adversary.cluster.checksInvariants = false
            for place in adversary.cluster.peers.indices { adversary.cluster.start(place) }
            for round in 0..<4_000 {
                adversary.act()
                if round % 50 == 0 { adversary.compareLogs() }
                if !adversary.cluster.ledger.violations.isEmpty { return true }
            }
        }
        return false
    }
}
