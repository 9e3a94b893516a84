import Base
import HistoryStorage
import LogStorage
import Testing

@Suite("The files of cold parts")
struct ColdPartTests {
    private func contents(_ ids: [UInt64], returned: [UInt64] = []) -> FlushedContents {
        var contents = FlushedContents()
        contents.bucket = TestStore.address
        contents.parts = ids.map(TestStore.part)
        contents.returnedParts = returned.map(TestStore.part)
        return contents
    }

    private func receive(_ contents: FlushedContents, at flush: UInt64, on node: inout TestStore) {
        node.store.expect(TestStore.flush(flush), contents, of: TestStore.group, at: node.now)
        node.pass(.seconds(3))
    }

    private func isWhole(_ node: TestStore) -> Bool {
        node.store.hasAllParts(of: TestStore.group, keptThrough: 3) { _ in true }
    }

    @Test func `stay until the snapshot is durable and a backup has ended`() {
        var node = TestStore.withParts()
        node.flush(2, cooling: [1, 2])
        node.measure()
        #expect(node.partsOnDisk == [1, 2, 3])
        node.store.isMergingPaused = true
        node.keep(2)
        #expect(node.partsOnDisk == [1, 2, 3])
        node.store.isMergingPaused = false
        node.measure()
        #expect(node.partsOnDisk == [3] && node.shortfall == nil)
    }

    @Test func `go at a start if a crash has left them`() {
        var node = TestStore.withParts()
        node.flush(2, cooling: [1, 2])
        #expect(
            TestStore(files: node.files, flushes: 2, contents: contents([3])).partsOnDisk == [3])
    }

    @Test func `stay while another group of the node lists them`() {
        var node = TestStore.withParts()
        let other = ReplicaGroupID(101)
        node.store.open(other, at: .none, contents([1]))
        node.flush(2, cooling: [1, 2])
        node.keep(2)
        #expect(node.partsOnDisk == [1, 3])
        node.store.close(other, at: node.now)
        node.flush(3, returning: [1, 2])
        node.store.discard(other)
        node.settle()
        #expect(node.partsOnDisk == [1, 3] && node.requests.count == 1)
    }

    @Test func `are kept if the parts return before they are removed`() {
        var node = TestStore.withParts()
        node.flush(2, cooling: [1, 2])
        node.flush(3, returning: [1, 2])
        node.keep(2)
        #expect(!isWhole(node))
        node.keep(3)
        #expect(node.partsOnDisk == [1, 2, 3] && node.requests.isEmpty && isWhole(node))
    }

    @Test func `return after an outage, which counts as no loss`() {
        var node = TestStore.withColdParts()
        node.flush(3, returning: [1, 2])
        node.keep(3)
        node.answerRequests(with: .failure("no key"))
        node.pass(.seconds(2))
        #expect(node.shortfall == nil && !isWhole(node))
        #expect(node.store.missingPartsCount(of: TestStore.group) == 2)
        node.answerRequests()
        node.pass(.seconds(1))
        #expect(node.partsOnDisk == [1, 2, 3] && isWhole(node) && node.store.isIdle)
    }

    @Test func `are reported as lost until their objects are back`() {
        var node = TestStore.withColdParts()
        node.flush(3, returning: [1, 2])
        node.keep(3)
        node.answerRequests(with: .missing)
        node.pass(.seconds(3))
        #expect(node.shortfall?.unsuppliedParts.count == 2 && !isWhole(node))
        node.answerRequests()
        #expect(node.shortfall == nil && isWhole(node))
    }

    @Test func `do not return while the disk is low`() {
        var node = TestStore.withColdParts()
        node.store.measured(freeBytes: 1 << 30, isAmple: false, at: node.now)
        node.flush(3, returning: [1, 2])
        #expect(node.requests.isEmpty)
        node.measure()
        #expect(node.requests.count == 2)
    }

    @Test func `do not hold up a snapshot from before their flush`() {
        var node = TestStore()
        node.peer = [.withColdParts()]
        receive(contents([1, 2, 3]), at: 1, on: &node)
        #expect(node.arrived?.number == 1 && node.partsOnDisk == [3] && node.requests.isEmpty)
    }

    @Test func `do not hold up a snapshot while they return`() {
        var (node, source) = (TestStore(), TestStore.withColdParts())
        source.flush(3, returning: [1, 2])
        node.peer = [source]
        receive(contents([1, 2, 3], returned: [1, 2]), at: 3, on: &node)
        #expect(node.arrived?.number == 3)
        node.keep(3)
        node.expect(nil)
        #expect(!isWhole(node))
        node.answerRequests()
        #expect(node.partsOnDisk == [1, 2, 3] && isWhole(node))
    }

    @Test func `are fetched for a snapshot without a bucket, whatever a lagging replica says`() {
        var (node, current) = (TestStore.withColdParts(), TestStore.withParts())
        current.advance(from: 2, through: 4)
        var snapshot = contents([1, 2, 3])
        snapshot.bucket = nil
        node.peer = [.withColdParts()]
        receive(snapshot, at: 4, on: &node)
        #expect(node.shortfall?.partsCount == 2)
        node.peer = [current]
        node.pass(.seconds(3))
        #expect(node.arrived?.number == 4 && node.partsOnDisk == [1, 2, 3])
    }
}
