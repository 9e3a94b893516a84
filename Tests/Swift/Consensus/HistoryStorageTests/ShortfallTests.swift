import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("History that no replica supplies")
struct ShortfallTests {
    private func replica(_ count: UInt64) -> TestStore {
        var store = TestStore()
        store.advance(from: 1, through: count)
        return store
    }

    private func damage(_ flushes: [ClosedRange<UInt64>], of store: inout TestStore) {
        for file in flushes.map({ TestStore.name($0).file }) { store.files[file] = "damaged" }
        store.store.beginScrub(at: store.now)
        store.pass(.seconds(3))
    }

    @Test func `is reported, and holds up no other repair`() throws {
        var (store, peer) = (replica(3), replica(3))
        damage([1...1], of: &peer)
        store.peer = [peer]
        damage([1...1, 2...2], of: &store)
        let shortfall = try #require(store.shortfall)
        #expect(shortfall.flushes == [1...1] && shortfall.unsuppliedFlushes == [1...1])
        #expect(shortfall.damagedRuns == [TestStore.name(1...1)] && !shortfall.isCatchingUp)
        store.peer = [replica(3)]
        store.pass(.seconds(6))
        #expect(store.store.shortfalls.isEmpty && store.store.isIdle)
    }

    @Test func `is reported if the other replica does not know of its damage`() {
        var (store, peer) = (replica(3), replica(3))
        let file = TestStore.name(1...1).file
        peer.files[file] = peer.files[file].map { Bytes($0.array.reversed()) }
        store.peer = [peer]
        damage([1...1], of: &store)
        #expect(store.shortfall?.isUnsupplied == true)
    }

    /// The backup may have been made before or after a merge.
    @Test(arguments: [(true, true), (true, false), (false, true)])
    func `comes back with runs from a backup`(isMerged: Bool, isBackupMerged: Bool) {
        var (store, backup) = (TestStore(), TestStore())
        store.store.isMergingPaused = !isMerged
        backup.store.isMergingPaused = !isBackupMerged
        store.advance(from: 1, through: 8)
        backup.advance(from: 1, through: 8)
        damage([isMerged ? 1...8 : 2...2], of: &store)
        store.pass(.seconds(11))
        #expect(store.shortfall?.isUnsupplied == true)
        #expect(store.entry(2, of: 1, at: 8) == "refused")
        for (name, bytes) in backup.files { store.files[name] = bytes }
        store.pass(.seconds(6))
        #expect(store.shortfall == nil && store.store.counts.repairedCount == 1)
        #expect(store.entry(2, of: 1, at: 8) == "1:2")
        #expect(store.files == replica(8).files)
    }

    @Test func `comes back with a run that was missing at the start`() {
        let whole = replica(8)
        var store = TestStore(flushes: 8)
        store.pass(.seconds(2))
        #expect(store.shortfall?.unsuppliedFlushes == [1...8])
        store.files = whole.files
        store.pass(.seconds(6))
        #expect(store.shortfall == nil && store.flushes == [1...8])
    }

    private func part(_ id: UInt64) -> (part: AttachmentPart, bytes: Bytes) {
        let bytes = Bytes("attachment \(id)")
        let part = AttachmentPart(
            group: TestStore.group, flush: 1, attachment: AttachmentID(id), offset: 0,
            bytesCount: UInt32(bytes.count), hash: XXH64.hash(bytes))
        return (part, bytes)
    }

    /// It needs the parts 1 to 3.
    private func replica(withParts ids: [UInt64]) -> TestStore {
        var (files, contents) = (replica(1).files, FlushedContents())
        for (part, bytes) in ids.map(part) { files[part.file] = bytes }
        contents.parts = [1, 2, 3].map { part($0).part }
        return TestStore(files: files, flushes: 1, contents: contents)
    }

    @Test func `is only the part that each replica lacks, until a backup gives it`() {
        var store = replica(withParts: [])
        store.peer = [replica(withParts: [1]), replica(withParts: [3])]
        store.pass(.seconds(4))
        #expect(store.shortfall?.partsCount == 1)
        #expect(store.shortfall?.unsuppliedParts == [part(2).part])
        store.files[part(2).part.file] = part(2).bytes
        store.pass(.seconds(6))
        #expect(store.shortfall == nil)
    }
}
