import Base
import HistoryStorage
import LogStorage
import Settings
import Testing

@Suite("Damaged copies of a run")
struct DamagedCopiesTests {
    /// Where a bit is flipped.
    enum Spot: CaseIterable {
        case header, firstBlock, page, middleBlock, lastBlock, table, tableOffset, tableChecksum

        func offset(in bytes: [UInt8]) throws -> Int {
            func start(of entry: String) throws -> Int {
                try #require(bytes.firstRange(of: Array(entry.utf8))).lowerBound
            }
            return switch self {
            case .header: 5
            case .firstBlock: try start(of: "1:1")
            // A page follows each second block.
            case .page: try start(of: "1:2") + entryBytes + 3
            case .middleBlock: try start(of: "1:7")
            case .lastBlock: try start(of: "3:2")
            case .table: bytes.count - 14
            case .tableOffset: bytes.count - 12
            case .tableChecksum: bytes.count - 1
            }
        }
    }

    private static let entryBytes = 1_000
    private static let merged = TestStore.name(1...8)

    /// Each entry has a block of its own, and a merged history file is written in several steps.
    private func replica(flushes: UInt64 = 8, merging isMerged: Bool = true) -> TestStore {
        var transfer = ReplicaSettings()
        transfer.snapshotPartBytes = 50
        var store = TestStore(transfer: transfer) { $0.stepBytes = 4_000 }
        store.store.isMergingPaused = !isMerged
        store.entryBytes = Self.entryBytes
        if flushes > 0 { store.advance(from: 1, through: flushes) }
        return store
    }

    private func flip(_ offset: Int, of run: RunName, in store: inout TestStore) throws {
        var bytes = try #require(store.files[run.file]).array
        bytes[offset] ^= 1
        store.files[run.file] = Bytes(bytes)
    }

    /// A replica that has not noticed its damage yet.
    private func replica(damagedAt spots: [Spot]) throws -> TestStore {
        var store = replica()
        let bytes = try #require(store.files[Self.merged.file]).array
        for spot in spots { try flip(try spot.offset(in: bytes), of: Self.merged, in: &store) }
        return store
    }

    /// The replica finds its damage, and has some seconds to repair it. Returns whether it has
    /// reported the file as lost meanwhile.
    @discardableResult
    private func scrub(_ store: inout TestStore, beside peers: [TestStore] = []) -> Bool {
        store.peer = peers
        store.store.beginScrub(at: store.now)
        var wasLost = false
        for _ in 0..<100 {
            store.pass(.milliseconds(50))
            wasLost = wasLost || store.store.hasLostFiles
        }
        return wasLost
    }

    /// A replica that has found its damage, and has asked for the file in vain.
    private func peer(damagedAt spots: Spot...) throws -> TestStore {
        var peer = try replica(damagedAt: spots)
        scrub(&peer)
        return peer
    }

    @Test(arguments: Spot.allCases, Spot.allCases)
    func `repair each other unless both lack the same bytes`(own: Spot, other: Spot) throws {
        var store = try replica(damagedAt: [own])
        let wasLost = scrub(&store, beside: [try peer(damagedAt: other)])
        let isFooter = { (spot: Spot) in spot == .tableOffset || spot == .tableChecksum }
        // A header follows from the file's name.
        let isLost = own == other && own != .header || isFooter(own) && isFooter(other)
        #expect(wasLost == isLost)
        if !isLost { #expect(store.files == replica().files && store.shortfall == nil) }
    }

    @Test func `give each block from the one replica that has it intact`() throws {
        var store = try replica(damagedAt: [.firstBlock, .middleBlock, .lastBlock])
        let peers = [
            try peer(damagedAt: .firstBlock, .middleBlock, .table),
            try peer(damagedAt: .firstBlock, .lastBlock, .page),
            try peer(damagedAt: .middleBlock, .lastBlock),
        ]
        #expect(!scrub(&store, beside: peers))
        #expect(store.files == replica().files)
    }

    @Test func `supply a replica that has no copy`() throws {
        var store = replica()
        store.files[Self.merged.file] = nil
        let peers = [
            try peer(damagedAt: .firstBlock, .table), try peer(damagedAt: .page, .tableOffset),
        ]
        #expect(!scrub(&store, beside: peers))
        #expect(store.files == replica().files)
    }

    @Test func `need only their bad blocks of a replica that does not know of its own`() throws {
        var store = try replica(damagedAt: [.middleBlock])
        #expect(!scrub(&store, beside: [try replica(damagedAt: [.lastBlock, .page, .table])]))
        #expect(store.files == replica().files)
        #expect(store.fetchedBytes < 2 * Self.entryBytes)
    }

    @Test func `repair each other if only one of them is merged`() throws {
        var store = replica(merging: false)
        let third = TestStore.name(3...3)
        let bytes = try #require(store.files[third.file]).array
        let entry = try #require(bytes.firstRange(of: Array("1:3".utf8)))
        try flip(entry.lowerBound, of: third, in: &store)
        // The merged copy has the bad block's entry, and lacks the next one of the same file.
        var other = replica()
        let whole = try #require(other.files[Self.merged.file]).array
        let next = try #require(whole.firstRange(of: Array("3:1".utf8)))
        try flip(next.lowerBound, of: Self.merged, in: &other)
        scrub(&other)
        #expect(!scrub(&store, beside: [other]))
        #expect(store.files == replica().files)
    }

    @Test func `do not keep a snapshot waiting for a block that all lack`() throws {
        var new = replica(flushes: 0)
        new.peer = [try peer(damagedAt: .lastBlock), try peer(damagedAt: .lastBlock)]
        new.expect(8)
        new.pass(.seconds(5))
        #expect(new.arrived == TestStore.flush(8))
    }

    @Test func `are not copied again and again while a block is lost`() throws {
        var store = replica(flushes: 16)
        for run in [Self.merged, TestStore.name(9...16)] {
            try flip(try #require(store.files[run.file]).count - 500, of: run, in: &store)
        }
        var other = store
        scrub(&other)
        scrub(&store, beside: [other])
        store.pass(.seconds(10))
        #expect(store.shortfall?.unsuppliedFlushes == [1...8, 9...16])
        let written = store.writtenBytes
        store.pass(.seconds(20))
        #expect(store.writtenBytes == written)

        other = replica(flushes: 16)
        let whole = other.files
        for run in [Self.merged, TestStore.name(9...16)] { try flip(500, of: run, in: &other) }
        scrub(&other)
        store.peer = [other]
        store.pass(.seconds(10))
        #expect(store.files == whole && store.shortfall == nil)
    }
}
