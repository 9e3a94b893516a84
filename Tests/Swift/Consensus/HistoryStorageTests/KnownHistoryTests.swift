import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

/// A backup with 3 flushes was restored. The abandoned history has other stamps from flush 4 on.
@Suite("Runs of an abandoned history")
struct KnownHistoryTests {
    private static let group = TestStore.group

    /// Leaves all chunks as they are.
    private struct Purge: HistoryPurge {
        let generation: UInt64
        func purged(_ chunk: EntryChunk, cleanThrough flush: UInt64) -> EntryChunk { chunk }
    }

    private static func abandoned(_ number: UInt64) -> HistoryFlush {
        HistoryFlush(lineage: 7, number: number, stamp: number <= 3 ? number : 100 + number)
    }

    private static func abandoned(_ flushes: ClosedRange<UInt64>) -> RunName {
        RunName(group: group, first: flushes.lowerBound, last: abandoned(flushes.upperBound))
    }

    /// A state of format 7.
    private func contents(through last: UInt64) -> FlushedContents {
        var contents = FlushedContents()
        contents.stamps = FlushStamps(Array(1...last), through: last)
        return contents
    }

    private func replica(
        through last: UInt64, merges: Bool = true, purgingAt generation: UInt64 = .max,
        flush: (UInt64) -> HistoryFlush = TestStore.flush
    ) -> TestStore {
        var (replica, changes) = (TestStore { if !merges { $0.runsMerged = 64 } }, FlushChanges())
        for number in 1...last {
            changes.stamps.append(flush(number))
            if number == generation { changes.purge = Purge(generation: number) }
            let chunk = EntryChunk(
                chat: ChatID(1), first: SequenceNumber(number), count: 1, previousFlush: number - 1,
                bytes: Bytes("text \(flush(number).stamp)"))
            let pendingFlush = TestStore.Flush(
                flush: flush(number), chunks: [chunk], changes: changes)
            replica.store.write(pendingFlush, of: Self.group, at: replica.now)
        }
        replica.settle()
        replica.store.keep(flush(last), of: Self.group, at: replica.now)
        replica.pass(.seconds(5))
        return replica
    }

    /// The files of the present history, one for each of these flushes.
    private func files(_ flushes: ClosedRange<UInt64>) -> SortedMap<FileName, Bytes> {
        var files = replica(through: flushes.upperBound, merges: false).files
        for number in 1..<flushes.lowerBound { files[TestStore.name(number...number).file] = nil }
        return files
    }

    private func refusals(of replica: TestStore) -> [FileName] {
        replica.observations.compactMap { if case .refused(let file, _) = $0 { file } else { nil } }
            .sorted()
    }

    @Test func `displace nothing at a start`() {
        var found = files(2...10)
        for (file, bytes) in replica(through: 8, flush: Self.abandoned).files {
            found[file] = bytes
        }
        var store = TestStore(files: found, flushes: 10, contents: contents(through: 10))
        #expect(store.files == files(2...10))
        #expect(store.entry(5, of: 1, at: 10) == "text 5")
        #expect(refusals(of: store) == [Self.abandoned(1...8).file])
    }

    /// Before format 7, only the replica's own file of flush 8 shows that the peer has another
    /// history.
    @Test(arguments: [false, true]) func `are not fetched`(hasStamps: Bool) {
        let own = files(hasStamps ? 9...10 : 2...10)
        var store = TestStore(
            files: own, flushes: 10, contents: hasStamps ? contents(through: 10) : FlushedContents()
        )
        store.peer = [replica(through: 8, flush: Self.abandoned)]
        store.pass(.seconds(10))
        #expect(store.files == own && store.shortfall?.isUnsupplied == true)
    }

    @Test func `fill no hole, although no run is left to compare them with`() {
        var store = TestStore(flushes: 8, contents: contents(through: 8))
        store.files = replica(through: 7, flush: Self.abandoned).files
        store.pass(.seconds(20))
        #expect(store.flushes == [1...1, 2...2, 3...3])
        #expect(refusals(of: store) == (4...7).map { Self.abandoned($0...$0).file })
        for (file, bytes) in files(4...8) { store.files[file] = bytes }
        store.pass(.seconds(6))
        #expect(store.shortfall == nil && store.entry(5, of: 1, at: 8) == "text 5")
    }

    @Test func `are refused by name if they go beyond the group's last flush`() {
        var store = TestStore(files: files(2...3), flushes: 3)
        for (file, bytes) in replica(through: 8, flush: Self.abandoned).files {
            store.files[file] = bytes
        }
        store.pass(.seconds(20))
        #expect(store.flushes == [2...2, 3...3])
        #expect(refusals(of: store) == [Self.abandoned(1...8).file])
    }

    @Test func `are not taken for the last copies that a snapshot waits for`() {
        var leader = TestStore(files: files(9...10), flushes: 10)
        leader.pass(.seconds(2))
        var new = TestStore(files: replica(through: 8, flush: Self.abandoned).files)
        new.store.record(hasOneHistory: true, of: Self.group)
        new.peer = [leader]
        new.store.expect(TestStore.flush(10), contents(through: 10), of: Self.group, at: new.now)
        new.pass(.seconds(10))
        #expect(new.arrived != nil && new.files == files(9...10))
    }

    /// A replica fetches the flushes 1 to 4. Before it installs the snapshot, a purge renames its
    /// peer's files. It must fetch flush 5, and flush 4 again only if that was of another history.
    @Test(arguments: [false, true])
    func `are the only ones that are fetched again after a purge`(isAbandoned: Bool) {
        let flush: (UInt64) -> HistoryFlush = { (number: UInt64) in
            isAbandoned ? Self.abandoned(number) : TestStore.flush(number)
        }
        var older = FlushedContents()
        older.stamps = FlushStamps([1, 2, 3, flush(4).stamp], through: 4)
        var new = TestStore()
        new.peer = [replica(through: 4, flush: flush)]
        new.store.expect(flush(4), older, of: Self.group, at: new.now)
        new.pass(.seconds(5))
        new.expect(nil)

        var newer = contents(through: 5)
        newer.purge = Purge(generation: 5)
        new.peer = [replica(through: 5, purgingAt: 5)]
        new.store.expect(TestStore.flush(5), newer, of: Self.group, at: new.now)
        new.pass(.seconds(5))
        #expect(new.arrived == TestStore.flush(5))
        let fetches = new.observations.filter { if case .fetched = $0 { true } else { false } }
        #expect(fetches.count == (isAbandoned ? 6 : 5))

        new.keep(5)
        new.expect(nil)
        new.pass(.seconds(5))
        #expect(new.files == new.peer[0].files)
    }

    /// A file that a start finds may be a damaged copy, so the stamps alone must not confirm it.
    @Test func `are fetched again after a purge if they were found at a start`() {
        var new = TestStore(files: files(1...4))
        var newer = contents(through: 5)
        newer.purge = Purge(generation: 5)
        new.peer = [replica(through: 5, purgingAt: 5)]
        new.store.expect(TestStore.flush(5), newer, of: Self.group, at: new.now)
        new.pass(.seconds(5))
        #expect(new.arrived == TestStore.flush(5))
        let fetches = new.observations.filter { if case .fetched = $0 { true } else { false } }
        #expect(fetches.count == 5)
    }

    /// The flushes 1 to 4 are from before format 7, so the snapshot has no stamp that could expose
    /// the fetched flush 4 as abandoned.
    @Test func `are not kept after a purge if the snapshot lacks their stamps`() {
        var new = TestStore()
        new.peer = [replica(through: 4, flush: Self.abandoned)]
        new.store.expect(Self.abandoned(4), FlushedContents(), of: Self.group, at: new.now)
        new.pass(.seconds(5))

        var newer = FlushedContents()
        newer.stamps = FlushStamps([5], through: 5)
        newer.purge = Purge(generation: 5)
        new.peer = [replica(through: 5, purgingAt: 5)]
        new.store.expect(TestStore.flush(5), newer, of: Self.group, at: new.now)
        new.pass(.seconds(5))
        #expect(new.arrived == TestStore.flush(5))
        new.keep(5)
        new.expect(nil)
        new.pass(.seconds(5))
        #expect(new.entry(4, of: 1, at: 5) == "text 4")
    }

    /// Each history orders a purge at its own flush 5, and rewrites the flushes that they share.
    @Test(arguments: [4, 6] as [UInt64])
    func `are told by their purge if the flushes are the same`(flushes: UInt64) throws {
        let other = replica(through: 5, purgingAt: 5, flush: Self.abandoned)
        let foreign = try #require(other.store.runs(of: Self.group).first).name
        #expect(foreign.last == TestStore.flush(1) && foreign.generation == 5)
        var found = files(1...flushes)
        found[foreign.file] = other.files[foreign.file]
        let store = TestStore(files: found, flushes: flushes, contents: contents(through: flushes))
        #expect(store.files == files(1...flushes) && refusals(of: store) == [foreign.file])
    }

    @Test func `differ from the group's own purged runs, which a backup can supply`() {
        var store = TestStore(flushes: 6, contents: contents(through: 6))
        store.files = replica(through: 6, purgingAt: 5).files
        #expect(store.files.keys.first?.text == "history-100-7-1-1-1-5-5")
        store.pass(.seconds(8))
        #expect(store.shortfall == nil && refusals(of: store).isEmpty)
    }

    /// The group has taken the file before it reached the purge's flush itself, and has no other
    /// copy.
    @Test func `a run that was purged in format 6 stays when the group records stamps`() {
        let history = KnownHistory(
            in: RunScope(of: Self.group, descent: nil), through: TestStore.flush(6),
            stamps: FlushStamps([4, 5, 6], through: 6))
        for generation in UInt64(2)...8 {
            let name = RunName(
                group: Self.group, first: 1, last: TestStore.flush(1), generation: generation)
            #expect(history.verdict(on: name) == .belongs)
        }
    }

    @Test func `a damaged copy is refused by name too`() {
        var store = TestStore(files: files(2...3), flushes: 3)
        store.files[TestStore.name(1...1).file] = "damaged"
        store.pass(.seconds(20))
        #expect(refusals(of: store) == [TestStore.name(1...1).file])
    }

    @Test(arguments: [true, false])
    func `a larger run is read before it displaces others at a start`(isIntact: Bool) throws {
        var found = files(2...8)
        let merged = replica(through: 8).files
        let larger = TestStore.name(1...8).file
        found[larger] = isIntact ? try #require(merged[larger]) : "damaged"
        var store = TestStore(files: found, flushes: 8)
        store.pass(.seconds(2))
        #expect(store.files == (isIntact ? merged : found))
        #expect(store.entry(5, of: 1, at: 8) == "text 5")
    }

    @Test(arguments: ["", "-p0-511"])
    func `a name keeps the stamp of its purge`(partitions: String) throws {
        let file = try #require(FileName("history-100-ab-1-8-c-9-fe" + partitions))
        let name = try #require(RunName(file))
        #expect(name.generation == 9 && name.purgeStamp == 0xFE)
        #expect(try RunName(decoding: name.encoded()) == name)
        for end in ["0-fe", "9-", "9-0fe", "9-xy", "9-fe-1"] {
            #expect(RunName(try #require(FileName("history-100-ab-1-8-c-" + end))) == nil)
        }
    }
}
