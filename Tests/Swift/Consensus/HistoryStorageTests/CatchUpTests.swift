import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("A replica that catches up")
struct CatchUpTests {
    private static let group = TestStore.group

    /// It fetches ten entries in a second.
    private func replica(
        _ count: UInt64, entryBytes: Int = 1_000, files: SortedMap<FileName, Bytes>? = nil
    ) -> TestStore {
        var transfer = ReplicaSettings()
        transfer.snapshotPartBytes = entryBytes / 2
        transfer.snapshotBytesPerSecondMaximum = 10 * entryBytes
        var store = TestStore(
            files: files ?? SortedMap(), flushes: files == nil ? 0 : count, transfer: transfer
        ) {
            $0.blockBytes = 4_500
            $0.stepBytes = 4_000
        }
        store.entryBytes = entryBytes
        if files == nil, count > 0 { store.advance(from: 1, through: count) }
        return store
    }

    /// Installs the snapshot of the first peer, and expects that peer's files.
    private func finish(_ store: inout TestStore, at flush: UInt64) {
        store.expect(flush)
        store.pass(.seconds(30))
        #expect(store.arrived == TestStore.flush(flush))
        #expect(store.shortfall?.isCatchingUp == true)
        store.keep(flush)
        store.expect(nil)
        store.peer[0].measure()
        #expect(store.files == store.peer[0].files)
        #expect(store.shortfall == nil)
    }

    @Test(arguments: [3, 30, 63] as [UInt64])
    func `fetches of a merged run only what it lacks`(own: UInt64) {
        var store = replica(own)
        store.peer = [replica(64)]
        let missed = store.peer[0].bytes - store.bytes
        finish(&store, at: 64)
        #expect(store.fetchedBytes < max(missed, 0) + 3_000)
    }

    /// It leaves all chunks as they are.
    private struct Purge: HistoryPurge {
        let generation: UInt64

        func purged(_ chunk: EntryChunk, cleanThrough flush: UInt64) -> EntryChunk { chunk }
    }

    @Test func `reports a purge once, although fetched runs leave it nothing to rewrite`() {
        var contents = FlushedContents()
        contents.purge = Purge(generation: 8)
        var peer = TestStore(files: replica(8).files, flushes: 8, contents: contents)
        peer.pass(.seconds(5))
        var store = replica(3)
        store.peer = [peer]
        for flush in [8, 9] as [UInt64] {
            store.store.expect(TestStore.flush(flush), contents, of: Self.group, at: store.now)
            store.pass(.seconds(30))
            #expect(store.arrived == TestStore.flush(flush))
            store.keep(flush)
            store.expect(nil)
            #expect(store.store.counts.mergedBytes == 0)
            #expect(store.observations.count { $0 == .purged } == 1)
            store.peer[0].advance(from: flush + 1, through: flush + 1)
        }
    }

    @Test func `keeps its runs when a newer snapshot comes`() {
        var store = replica(1)
        store.peer = [replica(20)]
        store.expect(20)
        store.pass(.seconds(2))
        #expect(store.arrived == nil && store.files.keys.contains(TestStore.name(1...8).file))
        store.peer[0].advance(from: 21, through: 64)
        store.expect(nil)
        store.pass(.seconds(5))
        finish(&store, at: 64)
        #expect(store.fetchedBytes < store.bytes * 103 / 100)
    }

    @Test func `gets the rest of a run that its source has merged away`() {
        var store = replica(0)
        store.peer = [replica(8)]
        store.expect(8)
        store.pass(.seconds(1))
        store.peer[0].advance(from: 9, through: 64)
        #expect(store.arrived == nil && store.peer[0].files.count == 2)
        store.pass(.seconds(1))
        #expect(store.arrived == TestStore.flush(8))
        store.peer[0].measure()
        #expect(store.peer[0].files.count == 1)
    }

    @Test func `that falls silent keeps a merged run at its source only for a while`() {
        var store = replica(0)
        store.peer = [replica(8)]
        store.expect(8)
        var source = store.peer[0]
        source.advance(from: 9, through: 64)
        #expect(source.files.count == 2)
        source.pass(.seconds(15))
        source.measure()
        #expect(source.files.count == 1)
    }

    /// A replica with history files of its own assembles the rest from them.
    @Test(arguments: [0, 6] as [UInt64])
    func `continues a half-fetched run after a restart`(own: UInt64) {
        var store = replica(own, entryBytes: 40_000)
        let source = replica(64, entryBytes: 40_000)
        store.peer = [source]
        store.expect(64)
        store.pass(.seconds(8))
        #expect(store.arrived == nil)
        store = replica(own, entryBytes: 40_000, files: store.files)
        store.peer = [source]
        finish(&store, at: 64)
        #expect(store.fetchedBytes < store.bytes / 2)
    }

    @Test func `uses after a restart the runs that it had fetched`() {
        var store = replica(1)
        store.peer = [replica(56)]
        store.expect(56)
        store.pass(.seconds(30))
        store = replica(1, files: store.files)
        store.peer = [replica(64)]
        finish(&store, at: 64)
        #expect(store.fetchedBytes < store.bytes / 6)
    }

    @Test func `takes nothing from runs of a history that has branched off`() {
        var branch = replica(0)
        branch.filler = 1
        branch.advance(from: 1, through: 16)
        var store = replica(0, files: branch.files)
        store.peer = [replica(64)]
        finish(&store, at: 64)
        #expect(store.fetchedBytes < store.bytes * 103 / 100)
    }

    @Test(arguments: [0, 1])
    func `waits only once for a replica that sends nothing`(silent: Int) {
        var store = replica(0, entryBytes: 10)
        let source = replica(7, entryBytes: 10)
        (store.peer, store.silentPeer) = ([source, source], silent)
        store.expect(7)
        store.pass(.seconds(12))
        #expect(store.arrived == TestStore.flush(7))
        #expect(store.ignoredRuns.count <= 1)
    }

    @Test func `asks for small pieces together`() {
        var transfer = ReplicaSettings()
        transfer.snapshotPartBytes = 256
        var store = TestStore(transfer: transfer) { $0.blockBytes = 4_500 }
        store.peer = [replica(64)]
        store.store.expect(TestStore.flush(64), of: Self.group, at: store.now)
        store.pass(.seconds(1))
        #expect(store.arrived == TestStore.flush(64))
        #expect(store.roundsCount < 12)
    }
}
