import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("Runs")
struct RunTests {
    private func merged(_ count: UInt64, _ change: (inout HistorySettings) -> Void = { _ in })
        -> TestStore
    {
        var store = TestStore(change)
        store.write(1...count)
        store.keep(count)
        return store
    }

    @Test func `have one name each`() throws {
        let name = RunName(
            group: ReplicaGroupID(100), first: 9,
            last: HistoryFlush(lineage: 0xAB, number: 16, stamp: 0xC))
        #expect(name.file.text == "history-100-ab-9-16-c")
        #expect(RunName(name.file) == name)
        for text in [
            "100-AB-9-16-c", "100-ab-09-16-c", "100-ab-0-16-c", "100-ab-17-16-c", "100-ab-9-16",
        ] {
            #expect(RunName(try #require(FileName("history-" + text))) == nil)
        }
    }

    @Test func `are merged in eights, as far as the snapshot reaches`() {
        var store = TestStore()
        store.write(1...75)
        #expect(store.flushes.count == 75)
        store.keep(71)
        #expect(store.flushes.prefix(3) == [1...64, 65...65, 66...66])
        store.keep(75)
        #expect(store.flushes == [1...64, 65...72, 73...73, 74...74, 75...75])
        #expect(store.files.count == 5)
        for chat: UInt64 in 1...3 {
            for seq in 1...75 / chat {
                #expect(store.entry(seq, of: chat, at: 75) == "\(chat):\(seq)")
            }
        }
    }

    @Test func `have the same bytes however they were merged`() {
        var eager = TestStore()
        for number: UInt64 in 1...64 {
            eager.write(number...number)
            eager.keep(number)
        }
        #expect(eager.files == merged(64).files)
    }

    @Test func `keep the bytes of their format`() throws {
        let bytes = try #require(merged(8).files.values.first)
        #expect(bytes.count == 198)
        #expect(XXH64.hash(bytes) == 314_963_436_635_693_764)
    }

    @Test func `are not merged beyond the largest size, or on a low disk`() {
        #expect(merged(64) { $0.runBytesMaximum = 1_200 }.flushes.count == 8)
        var store = TestStore()
        store.store.measured(freeBytes: 1 << 20, isAmple: false, at: store.now)
        store.write(1...8)
        store.keep(8)
        #expect(store.store.mergeDebtBytes(of: TestStore.group) > 0)
        store.store.measured(freeBytes: 1 << 30, isAmple: true, at: store.now)
        store.pass(.seconds(1))
        #expect(store.flushes == [1...8])
    }

    @Test(arguments: [(false, 1), (true, 4)])
    func `are merged at the permitted rate`(isLogSlow: Bool, factor: Int) {
        var store = TestStore {
            $0.mergeBytesPerSecondMaximum = 100
            $0.stepBytes = 50
        }
        store.store.isLogSlow = isLogSlow
        store.write(1...64)
        store.keep(64)
        store.pass(.seconds(7))
        #expect((700 / factor...800 / factor + 120).contains(Int(store.store.counts.mergedBytes)))
    }

    @Test func `show every flipped bit to a scrub, and none to a reader`() throws {
        let whole = merged(8)
        let (name, bytes) = try #require(whole.files.first)
        for bit in 0..<bytes.count * 8 {
            var array = bytes.array
            array[bit / 8] ^= 1 << (bit % 8)
            var store = whole
            store.files[name] = Bytes(array)
            #expect(["2:3", "refused"].contains(store.entry(3, of: 2, at: 8)))
            store.store.beginScrub(at: store.now)
            store.pass(.milliseconds(50))
            #expect(store.store.missingFlushes(of: TestStore.group) == [1...8], "bit \(bit)")
        }
    }

    @Test func `stay beside a fetched one until the snapshot covers it`() {
        var store = merged(3)
        store.write(4...8)
        store.peer = [merged(8)]
        store.files[RunName(group: TestStore.group, first: 5, last: TestStore.flush(5)).file] = nil
        #expect(store.entry(5, of: 1, at: 8) == "1:5")
        store.pass(.seconds(1))
        #expect(store.flushes == [1...8])
        #expect(TestStore(files: store.files, flushes: 3).flushes == [1...1, 2...2, 3...3])
        store.keep(8)
        #expect(store.files.count == 1)
    }

    @Test func `of another cluster, or under another name, are not read`() throws {
        let files = merged(2).files
        var other = TestStore(files: files, flushes: 2, cluster: 2)
        #expect(other.entry(1, of: 1, at: 2) == "refused")
        var swapped = files
        (swapped[files.keys[0]], swapped[files.keys[1]]) = (files.values[1], files.values[0])
        var store = TestStore(files: swapped, flushes: 2)
        #expect(store.entry(1, of: 1, at: 2) == "refused")
    }

    @Test func `stay while a group has no replica, until they are discarded`() {
        var store = merged(3)
        store.store.discard(TestStore.group)
        store.store.close(TestStore.group, at: store.now)
        store.settle()
        #expect(store.files.count == 3 && store.store.orphans == [TestStore.group])
        store.store.discard(TestStore.group)
        store.settle()
        #expect(store.files.isEmpty)
    }

    @Test func `are asked for in messages that decode or are refused`() throws {
        let name = RunName(group: TestStore.group, first: 1, last: TestStore.flush(8))
        let contents: [HistoryMessage.Content] = [
            .wantRun(flush: 3), .run(Run(name, bytes: 900)),
            .wantPiece(name, offset: 7, count: 100),
            .piece(name, offset: 7, "bytes"), .chunks("bytes"), .nothing, .searched, .lost(2...5),
            .suspect(name), .unneeded(atFlush: 3), .offer([.run(name)]),
            .wantAnyRun(flush: 3), .wantAnyPiece(name, offset: 7, count: 100),
            .wantChunks(FlushedPlace(chat: ChatID(1), seq: SequenceNumber(2), flush: 3)),
        ]
        for message in contents.map({ HistoryMessage(job: HistoryJob(5), $0) }) {
            let bytes = message.encoded()
            #expect(try HistoryMessage(decoding: bytes) == message)
            for count in 0..<bytes.count {
                #expect(throws: DecodeFailure.self) {
                    try HistoryMessage(decoding: bytes.slice(0..<count))
                }
            }
        }
        let greedy = HistoryMessage(job: HistoryJob(5), .wantPiece(name, offset: 0, count: 2 << 20))
        #expect(throws: DecodeFailure.self) { try HistoryMessage(decoding: greedy.encoded()) }
    }

    @Test func `refuse a reading whose run is missing`() {
        var whole = TestStore()
        whole.advance(from: 1, through: 3)
        whole.files[TestStore.name(2...2).file] = nil
        var store = TestStore(files: whole.files, flushes: 3)
        _ = store.entry(2, of: 1, at: 3)
        store.pass(.seconds(10))
        #expect(store.results == [nil])
    }

    @Test func `serve a reading that a merge has overtaken`() {
        var store = TestStore()
        store.write(1...8)
        let place = FlushedPlace(chat: ChatID(1), seq: SequenceNumber(2), flush: 8)
        store.store.read(
            TestStore.Reading(place: place), of: TestStore.group, ticket: 1, at: store.now)
        let held = store.store.takeDirectives()
        store.keep(8)
        #expect(store.flushes == [1...8])
        var worker = HistoryWorker(settings: HistorySettings())
        for case .work(let job, let work) in held {
            let result = worker.run(work, on: store)
            store.store.completed(job, with: result, at: store.now)
        }
        store.settle()
        #expect(store.results == ["1:2"])
    }

    @Test func `are reported to the other replicas if they arrive damaged`() throws {
        var source = merged(8)
        let name = TestStore.name(1...8)
        var bytes = try #require(source.files[name.file]).array
        bytes[5] ^= 1
        source.files[name.file] = Bytes(bytes)
        var store = TestStore()
        store.peer = [source]
        store.expect(8)
        store.pass(.seconds(2))
        #expect(store.announcements.map(\.content).contains(.suspect(name)))
        // Only the header is damaged, so the second round gets all blocks, and writes a new one.
        #expect(store.files == merged(8).files)
    }
}
