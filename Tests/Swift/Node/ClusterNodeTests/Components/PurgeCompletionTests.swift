import Base
import ClusterNode
import LogStorage
import Testing

struct PurgeCompletionTests {
    /// - Parameter moments: for each moment after the purge, the pending deletions by group.
    private func reports(_ moments: [UInt32: Int]...) -> [Bool] {
        var purge = PurgeCompletion()
        let token = StorageToken(.snapshot, number: 1)
        purge.runsWerePurged(removals: token)
        _ = purge.completed(token)
        return moments.map { purge.finish($0.map { (ReplicaGroupID($0.key), $0.value) }) }
    }

    @Test("without waiting deletions, a purge is reported at once and only once")
    func immediate() { #expect(reports([100: 0], [100: 0]) == [true, false]) }

    @Test("later deletions in a group that has finished do not delay the report")
    func busy() { #expect(reports([100: 0, 101: 2], [100: 1, 101: 0]) == [false, true]) }

    @Test("the report waits for the deletions that a successor has inherited")
    func split() {
        #expect(
            reports([100: 2], [2_000: 0, 2_001: 2], [2_000: 0, 2_001: 0]) == [false, false, true])
    }
}
