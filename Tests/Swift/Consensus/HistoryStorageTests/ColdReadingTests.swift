import Base
import HistoryStorage
import Settings
import Testing

@Suite("Downloads of cold parts")
struct ColdReadingTests {
    private var node = TestStore()

    @Test mutating func `share one request, and then the cache`() {
        node.store.cacheColdParts(bytesMaximum: 1 << 20)
        node.readCold(1)
        node.readCold(1, range: 1..<4)
        #expect(node.requests.count == 1)
        node.answerRequests()
        node.readCold(1, range: 5..<6)
        #expect(node.results == ["part 1", "art", "1"])
        #expect(node.requests.isEmpty && node.store.isIdle)
    }

    /// A file of 20 MB has about 60 parts. At 100 ms, 15 MB/s allow for 13 round trips.
    @Test mutating func `get nine parts in each round trip, also without a cache`() {
        let ids: [UInt64] = Array(1...60)
        var roundTripsCount = 0
        for id in ids {
            node.readCold(id, following: Array(ids.dropFirst(Int(id)).prefix(8)))
            guard node.results.count < id else { continue }
            node.answerRequests()
            roundTripsCount += 1
        }
        #expect(node.results == ids.map(TestStore.content))
        #expect(roundTripsCount == 7 && node.store.coldCounts.readsCount == 60)
    }

    @Test mutating func `that stall hold a bounded number of parts, and not for long`() {
        for client: UInt64 in 1...100 {
            node.readCold(client * 10, following: (1...8).map { client * 10 + $0 })
            node.answerRequests()
        }
        #expect(node.store.coldCounts.readsCount == 164)
        node.pass(.seconds(3))
        node.readCold(1, following: [2, 3])
        #expect(node.requests.count == 3)
    }

    @Test(arguments: [ObjectResult.missing, .bytes("part 2"), .bytes(""), .failure("no key")])
    mutating func `are refused unless the bytes are right`(result: ObjectResult) {
        node.store.cacheColdParts(bytesMaximum: 1 << 20)
        node.readCold(1)
        node.answerRequests(with: result)
        #expect(node.store.bucketFailure != nil)
        node.readCold(1)
        node.answerRequests()
        #expect(node.results == [nil, "part 1"])
        #expect(node.store.bucketFailure == nil)
    }

    @Test mutating func `report a bad object although others are read`() {
        for isRepeat in [false, true] {
            node.readCold(1)
            node.answerRequests(with: .missing)
            node.readCold(2)
            node.answerRequests()
            #expect((node.store.bucketFailure != nil) == isRepeat)
        }
        node.readCold(1)
        node.answerRequests()
        #expect(node.store.bucketFailure == nil)
    }

    @Test mutating func `fail quickly after a timeout, until an object arrives`() {
        node.readCold(1)
        node.pass(.seconds(8))
        for id: UInt64 in 2...9 { node.readCold(id) }
        node.pass(.seconds(1))
        #expect(node.results.count == 9 && node.requests.count == 4)
        node.answerRequests()
        node.readCold(1, following: [2, 3])
        #expect(node.requests.count == 1)
        node.pass(.seconds(3))
        node.answerRequests()
        #expect(node.results.last == "part 1")
    }

    @Test mutating func `wait the whole time once the silence has ended`() {
        node.readCold(1)
        node.pass(.seconds(8))
        node.readCold(2)
        let slow = node.requests.removeLast()
        node.answerRequests()
        node.pass(.seconds(3))
        node.requests = [slow]
        node.answerRequests()
        #expect(node.results.last == "part 2")
    }

    @Test mutating func `fall back on a replica that has the file`() {
        node.peer = [.withColdParts(), .withParts()]
        node.readCold(1)
        node.answerRequests(with: .failure("no key"))
        #expect(node.results == ["part 1"])
    }

    @Test mutating func `from a hung bucket are bounded, and leave pages alone`() {
        node.advance(from: 1, through: 1)
        for id: UInt64 in 1...600 { node.readCold(id) }
        #expect(node.results.count == 88)
        #expect(node.entry(1, of: 1, at: 1) == "1:1")
        node.pass(.seconds(8))
        #expect(node.results.count { $0 == nil } == 600)
        node.readCold(1)
        #expect(node.requests.count == BucketSettings.downloadsMaximum)
        node.answerRequests(with: .failure("timed out"))
        node.answerRequests()
        #expect(node.results.last == "part 1")
        #expect(node.store.isIdle)
    }
}
