import Base
import HistoryStorage
import Testing

@Suite("A partial purge")
struct SparedRunTests {
    /// A purge of the flushes 10 and 11. It leaves all chunks as they are.
    private struct Purge: HistoryPurge {
        let generation: UInt64 = 11
        /// The generation of an earlier full purge, or 0.
        let full: UInt64

        func lowestFlush(ofPurgesAfter flush: UInt64) -> UInt64 { flush < full ? 0 : 10 }
        func purged(_ chunk: EntryChunk, cleanThrough flush: UInt64) -> EntryChunk { chunk }
    }

    @Test(arguments: [0, 8] as [UInt64])
    func `spares earlier runs unless they have missed a full one`(full: UInt64) {
        var (before, contents) = (TestStore(), FlushedContents())
        before.advance(from: 1, through: 11)
        contents.purge = Purge(full: full)
        var store = TestStore(files: before.files, flushes: 11, contents: contents)
        store.pass(.seconds(5))
        #expect(store.flushes == [1...8, 9...9, 10...10, 11...11])
        let generations = store.store.runs(of: TestStore.group).map(\.name.generation)
        #expect(generations == [full > 0 ? 11 : 0, 0, 11, 11])
        #expect(store.observations.count { $0 == .purged } == 1 && !store.store.isPurging)
    }
}
