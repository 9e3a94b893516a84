import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("Files that an operator supplies")
struct SupplyTests {
    private let backup: TestStore
    private var runs: [Run] { backup.store.runs(of: TestStore.group) }

    init() {
        var store = TestStore()
        store.advance(from: 1, through: 3)
        backup = store
    }

    /// A store that has these files, and no replica.
    private func store(with files: SortedMap<FileName, Bytes> = SortedMap()) -> TestStore {
        var store = TestStore(files: files)
        store.store.close(TestStore.group, at: store.now)
        return store
    }

    private func order(_ order: SupplyOrder, _ store: inout TestStore) {
        store.store.handle(order)
        store.settle()
    }

    /// Returns the files that the store has asked for.
    private func supply(_ store: inout TestStore) throws -> [FileName] {
        var asked: [FileName] = []
        order(.begin(TestStore.group, runs: runs, parts: []), &store)
        while case .wants(let file, let range)? = store.supplyReport {
            asked.append(file)
            order(.take(try #require(backup.files[file]).slice(range)), &store)
        }
        return asked
    }

    @Test func `stay without a replica until the supply ends`() throws {
        var store = store()
        #expect(try supply(&store) == runs.map(\.name.file))
        #expect(store.supplyReport == .whole)
        store.store.discard(TestStore.group)
        store.settle()
        #expect(store.files == backup.files)
        order(.end, &store)
        store.store.discard(TestStore.group)
        store.settle()
        #expect(store.files.isEmpty && store.store.isIdle)
    }

    @Test func `are asked for only if they are missing or damaged`() throws {
        var files = backup.files
        let (damaged, missing) = (runs[0].name.file, runs[2].name.file)
        files[damaged] = files[damaged].map { Bytes($0.array.reversed()) }
        files[missing] = nil
        var store = store(with: files)
        #expect(try supply(&store) == [damaged, missing])
        #expect(store.files == backup.files)
    }

    @Test func `replace the runs of a lost history, but only on the order`() throws {
        let flush = HistoryFlush(lineage: 7, number: 2, stamp: 99)
        let lost = RunName(group: TestStore.group, first: 2, last: flush).file
        var files = SortedMap<FileName, Bytes>()
        files[lost] = "of another history"
        var store = store(with: files)
        _ = try supply(&store)
        #expect(store.files[lost] != nil)
        order(.clear, &store)
        #expect(store.supplyReport == .cleared && store.files == backup.files)
        store.store.open(TestStore.group, at: TestStore.flush(3))
        #expect(store.entry(2, of: 1, at: 3) == "1:2")
    }

    @Test func `leave nothing if they are damaged or have no space`() {
        var store = store()
        order(.begin(TestStore.group, runs: runs, parts: []), &store)
        order(.take(Bytes([UInt8](repeating: 0, count: runs[0].bytes))), &store)
        guard case .damaged(runs[0].name.file, _)? = store.supplyReport else {
            Issue.record("\(String(describing: store.supplyReport))")
            return
        }
        store.store.measured(freeBytes: 1, isAmple: false, at: store.now)
        order(.begin(TestStore.group, runs: runs, parts: []), &store)
        #expect(store.supplyReport == .outOfSpace(runs[0].name.file))
        #expect(store.files.isEmpty && store.store.isIdle)
    }
}
