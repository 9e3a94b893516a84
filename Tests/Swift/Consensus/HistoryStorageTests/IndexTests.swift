import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("Search indexes of runs")
struct IndexTests {
    /// A chunk's word is its position. Position 7 is also an edit that gives position 2 word 99.
    private struct Indexer: ChunkIndexer {
        var version: UInt32 = 1
        /// Further words of each chunk, which no other one has.
        var noiseCount = 0

        func readKeys(in chunk: EntryChunk, _ visit: ([IndexKey], SequenceNumber?) -> Void) {
            var random = SeededRandom(seed: XXH64.hash(chunk.bytes))
            if chunk.first == SequenceNumber(7) { visit([99 << 56], SequenceNumber(2)) }
            visit([chunk.first.rawValue << 56] + (0..<noiseCount).map { _ in random.next() }, nil)
        }
    }

    /// Its answer has a byte for each candidate in chat 1, whose entry n is in flush n.
    private struct Search: HistoryReading {
        let indexer: (any ChunkIndexer)?
        let words: [ClosedRange<IndexKey>]
        var candidates = [1..<UInt64.max]

        var refusal: Bytes { "refused" }

        mutating func narrow(through flush: UInt64, by ask: (IndexQuestion) -> IndexAnswer) {
            let keys = words.map { ($0.lowerBound << 56)...($0.upperBound << 56) }
            candidates = ask(IndexQuestion(words: keys, chats: [ChatID(1)], lastFlush: 10))[0]
        }

        func run(loading load: ChunkLoader) -> Bytes {
            Bytes(IndexTests.all.filter { seq in candidates.contains { $0.contains(UInt64(seq)) } })
        }
    }

    private static let all: [UInt8] = Array(1...10)

    private func search(
        _ words: ClosedRange<IndexKey>..., in store: inout TestStore,
        by indexer: Indexer = Indexer()
    ) -> [UInt8]? {
        store.read(Search(indexer: indexer, words: words))?.array
    }

    /// Ten history files, which are not merged yet. The first search has scanned them.
    private func indexed(by indexer: Indexer = Indexer()) -> TestStore {
        var store = TestStore(indexer: indexer) { $0.stepBytes = 1_000 }
        store.entryBytes = 2_000
        store.write(1...10)
        #expect(store.files.count == 10)
        #expect(search(3...3, in: &store, by: indexer) == Self.all)
        #expect(store.files.count == 20)
        return store
    }

    private func indexFile(_ flushes: ClosedRange<UInt64>) throws -> FileName {
        try #require(FileName("search" + TestStore.name(flushes).file.text.drop { $0 != "-" }))
    }

    @Test(arguments: [false, true])
    func `name the chunks with all words, and the messages of edits with any`(isMerged: Bool) {
        var store = indexed()
        if isMerged { store.keep(10) }
        #expect(store.files.count == (isMerged ? 6 : 20))
        #expect(search(3...3, in: &store) == [3])
        #expect(search(7...9, in: &store) == [7, 8, 9])
        #expect(search(4...8, 8...9, in: &store) == [8])
        #expect(search(50...50, in: &store) == [])
        #expect(search(2...2, 99...99, in: &store) == [2])
    }

    @Test func `serve after a restart, down to the first run without one`() throws {
        var files = indexed().files
        files[try indexFile(4...4)] = nil
        var store = TestStore(files: files, flushes: 10) { $0.runsMerged = 16 }
        #expect(search(9...9, in: &store) == [1, 2, 3, 4, 9])
    }

    @Test func `are completed after a restart, before the first search`() throws {
        var files = indexed().files
        files[try indexFile(4...4)] = nil
        var store = TestStore(files: files, flushes: 10, indexer: Indexer()) { $0.runsMerged = 16 }
        #expect(search(9...9, in: &store) == [9])
    }

    @Test func `are announced every ten seconds, and written by a replica that hears of them`()
        throws
    {
        var (leader, follower) = (indexed(), TestStore(indexer: Indexer()))
        follower.entryBytes = 2_000
        follower.write(1...10)
        for _ in 1...25 {
            leader.pass(.seconds(1))
            leader.measure()
            follower.measure()
        }
        #expect(leader.announcements.count == 3)
        #expect(follower.announcements.isEmpty && follower.files.count == 10)
        let peer = RunPeer(node: NodeID(2), replica: ReplicaID(2))
        let announcement = try #require(leader.announcements.last)
        follower.store.receive(announcement, of: TestStore.group, from: peer, at: follower.now)
        follower.settle()
        #expect(search(9...9, in: &follower) == [9])
    }

    @Test func `a start removes those without a run, and unfinished ones`() throws {
        let whole = indexed().files
        var files = whole
        files[try indexFile(11...11)] = "words"
        files[try #require(FileName(try indexFile(1...8).text + ".5.unfinished"))] = "words"
        #expect(
            TestStore(files: files, flushes: 10) { $0.runsMerged = 16 }.files.keys == whole.keys)
    }

    @Test func `damage to any byte costs a scan, and the index is built anew`() throws {
        let (whole, file) = (indexed(), try indexFile(5...5))
        let bytes = try #require(whole.files[file]).array
        for offset in bytes.indices {
            var (store, damaged) = (whole, bytes)
            damaged[offset] ^= 0x41
            store.files[file] = Bytes(damaged)
            #expect(search(5...5, in: &store) == Self.all)
            #expect(search(5...5, in: &store) == [5])
        }
    }

    @Test func `those of another version are replaced`() {
        let newer = Indexer(version: 2)
        var store = TestStore(files: indexed().files, flushes: 10, indexer: newer) {
            $0.runsMerged = 16
        }
        for _ in 1...10 { #expect(search(5...5, in: &store, by: newer) == Self.all) }
        #expect(search(5...5, in: &store, by: newer) == [5])
    }

    @Test func `take a third of their runs at most, however many words these have`() throws {
        var store = indexed(by: Indexer(noiseCount: 600))
        store.keep(10)
        for run in store.store.runs(of: TestStore.group) {
            #expect(
                try #require(store.files[try indexFile(run.name.flushes)]).count <= run.bytes / 3)
        }
        #expect(search(5...5, in: &store)?.contains(5) == true)
    }

    @Test func `go with their replica, also one that is being written`() {
        var store = indexed()
        store.store.measured(freeBytes: 1 << 30, isAmple: false, at: store.now)
        store.write(11...11)
        #expect(store.files.count == 21)
        store.store.measured(freeBytes: 1 << 30, isAmple: true, at: store.now)
        store.store.close(TestStore.group, at: store.now)
        store.store.discard(TestStore.group)
        store.settle()
        #expect(store.files.isEmpty && store.store.isIdle)
    }
}
