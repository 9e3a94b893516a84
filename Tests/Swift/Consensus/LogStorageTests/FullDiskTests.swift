import Base
import LogStorage
import Settings
import Testing

@Suite("A log on a full disk")
struct FullDiskTests {
    private let identity = LogIdentity(cluster: 1, node: NodeID(1), incarnation: Incarnation(1))

    private func settings() -> LogStorageSettings {
        var settings = LogStorageSettings()
        settings.segmentBytes = 256 << 10
        settings.batchBytesMaximum = 32 << 10
        return settings
    }

    private func recovery(
        of files: SortedMap<FileName, Bytes> = SortedMap(), freeBytes: Int
    ) throws -> Recovery {
        try WriteAheadLog.recover(
            from: StoredFiles(files, freeBytes: freeBytes), identity: identity,
            settings: settings(), random: SeededRandom(seed: 1))
    }

    /// A log with both spares, on a disk that something else has filled since.
    private func full() throws -> WriteAheadLog {
        let recovery = try recovery(freeBytes: 1 << 30)
        var log = recovery.log
        log.didComplete(recovery.token)
        var steps: [StorageDirective] = []
        let token = log.maintain(into: &steps)
        log.didComplete(try #require(token))
        #expect(created(by: steps).count == 2)
        log.freeBytes = 0
        return log
    }

    private func created(by steps: [StorageDirective]) -> [Int] {
        steps.compactMap { if case .create(_, let bytes) = $0 { bytes } else { nil } }
    }

    @Test("makes no spare segment of the last space")
    func leavesSpace() throws {
        let recovery = try recovery(freeBytes: 1 << 30)
        var log = recovery.log
        log.didComplete(recovery.token)
        log.freeBytes = 3 * settings().segmentBytes - 1
        var steps: [StorageDirective] = []
        _ = log.maintain(into: &steps)
        #expect(created(by: steps) == [settings().segmentBytes])
    }

    @Test("takes entries until it needs a spare, and goes on in the spares without a new file")
    func usesReserve() throws {
        var log = try full()
        var writes = 0
        var steps: [StorageDirective] = []
        while !log.isReserveSpent {
            #expect(log.isReserveInUse == (writes > 8), "after \(writes) batches")
            let index = UInt64(writes + 1)
            log.append(.entries(g1, entries(index...index, bytes: 30_000)))
            let token = log.flush(into: &steps)
            log.didComplete(try #require(token))
            writes += 1
        }
        // Three segments, less what is kept for terms and votes.
        #expect(writes > 16)
        #expect(created(by: steps).isEmpty)
    }

    @Test("does not rely on free space, which others may have taken since it was measured")
    func staleMeasurement() throws {
        var log = try full()
        log.freeBytes = settings().segmentBytes
        var steps: [StorageDirective] = []
        for index in 1...40 as ClosedRange<UInt64> where !log.isReserveSpent {
            log.append(.entries(g1, entries(index...index, bytes: 30_000)))
            let token = log.flush(into: &steps)
            log.didComplete(try #require(token))
        }
        #expect(log.isReserveSpent)
        #expect(created(by: steps).isEmpty)
    }

    @Test("counts what waits for a slow sync as part of the reserve")
    func slowSync() throws {
        var log = try full()
        var steps: [StorageDirective] = []
        var index: UInt64 = 0
        while !log.isReserveSpent, index < 60 {
            index += 1
            log.append(.entries(g1, entries(index...index, bytes: 30_000)))
            if !log.isReserveInUse, let token = log.flush(into: &steps) { log.didComplete(token) }
        }
        while let token = log.flush(into: &steps) { log.didComplete(token) }
        #expect(created(by: steps).isEmpty)
    }

    @Test("subtracts its own files from the free space until the next measurement")
    func ownFiles() throws {
        let recovery = try recovery(freeBytes: 4 * settings().segmentBytes)
        var log = recovery.log
        log.didComplete(recovery.token)
        var steps: [StorageDirective] = []
        let token = log.maintain(into: &steps)
        #expect(!log.isReserveInUse)
        log.didComplete(try #require(token))
        #expect(log.freeBytes == settings().segmentBytes)
    }

    @Test("keeps some of the reserve for restarts when new formats begin segments")
    func changesHeader() throws {
        var log = try full()
        var steps: [StorageDirective] = []
        for format in [ClusterFormat.fourth, .fifth] {
            log.raiseFormat(to: format)
            log.requestBatch()
            let token = log.flush(into: &steps)
            log.didComplete(try #require(token))
        }
        // The second spare has become a file for later starts, and a small segment.
        let sizes = created(by: steps)
        #expect(sizes.count == 2 && sizes.first == settings().segmentBytes / 2)
    }

    @Test("gives back what a spare segment took that found no space")
    func givesBack() throws {
        let recovery = try recovery(freeBytes: 1 << 30)
        var log = recovery.log
        log.didComplete(recovery.token)
        var steps: [StorageDirective] = []
        let made = log.maintain(into: &steps)
        let token = try #require(made)
        var names: [FileName] = []
        for case .create(let name, _) in steps { names.append(name) }
        log.freeBytes = 0
        steps = []
        log.didRunOutOfSpace(token, into: &steps)
        #expect(steps.prefix(2) == [.remove(names[0]), .remove(names[1])])
        guard case .complete(let last)? = steps.last else {
            Issue.record("the removal reports nothing")
            return
        }
        log.didComplete(last)
        steps = []
        let none = log.maintain(into: &steps)
        #expect(none == nil)
        #expect(log.isReserveInUse)
        log.freeBytes = 1 << 30
        #expect(!log.isReserveInUse)
        let again = log.maintain(into: &steps)
        #expect(again != nil)
    }

    @Test("starts again and again without using up the reserve")
    func restarts() throws {
        var disk = VirtualDisk()
        var free = 1 << 30
        for start in 0..<20 {
            let recovery = try recovery(of: disk.content, freeBytes: free)
            #expect(recovery.isNew == (start == 0))
            let segment = try #require(created(by: recovery.directives).last)
            #expect(start == 0 || segment < 64 << 10)
            disk.perform(all: recovery.directives)
            var log = recovery.log
            log.didComplete(recovery.token)
            if start == 0 {
                // Then something else fills the disk.
                var steps: [StorageDirective] = []
                let token = log.maintain(into: &steps)
                log.didComplete(try #require(token))
                disk.perform(all: steps)
            }
            free = start == 0 ? 0 : 200 << 10
        }
        let spares = disk.content.keys.filter { $0.text.hasPrefix("spare-") }
        #expect(spares.count { disk.content[$0]?.count == settings().segmentBytes } == 1)
    }

    @Test("has room for a node's registration after a start has taken its last spare")
    func remnant() throws {
        var settings = settings()
        (settings.segmentBytes, settings.spareSegments) = (4 << 20, 1)
        func recover(_ disk: VirtualDisk, freeBytes: Int) throws -> Recovery {
            try WriteAheadLog.recover(
                from: StoredFiles(disk.content, freeBytes: freeBytes), identity: identity,
                settings: settings, random: SeededRandom(seed: 1))
        }
        var disk = VirtualDisk()
        let first = try recover(disk, freeBytes: 1 << 30)
        var (log, steps) = (first.log, first.directives)
        log.didComplete(first.token)
        _ = log.maintain(into: &steps)
        disk.perform(all: steps)
        log = try recover(disk, freeBytes: 0).log
        #expect(log.isReserveInUse && !log.isReserveSpent)
    }

    @Test("sets space aside for a node's registration if it starts without a spare")
    func startsWithoutSpare() throws {
        var settings = settings()
        settings.segmentBytes = 1 << 20
        var disk = VirtualDisk()
        func start(freeBytes: Int) throws -> WriteAheadLog {
            let recovery = try WriteAheadLog.recover(
                from: StoredFiles(disk.content, freeBytes: freeBytes), identity: identity,
                settings: settings, random: SeededRandom(seed: 1))
            disk.perform(all: recovery.directives)
            var log = recovery.log
            log.didComplete(recovery.token)
            return log
        }
        func usedBytes() -> Int { disk.content.values.reduce(0) { $0 + $1.count } }
        _ = try start(freeBytes: 1 << 30)
        var log = try start(freeBytes: 3 << 19)
        #expect(log.isReserveInUse && !log.isReserveSpent)

        // Then something else takes the rest.
        let capacity = usedBytes()
        for index in 1...20 as ClosedRange<UInt64> where !log.isReserveSpent {
            var steps: [StorageDirective] = []
            log.append(.entries(g1, entries(index...index, bytes: 30_000)))
            let token = log.flush(into: &steps)
            log.didComplete(try #require(token))
            disk.perform(all: steps)
        }
        #expect(usedBytes() <= capacity)
    }

    /// A start on a full disk gives up a spare segment for a small one. Another program may take
    /// the rest of that space, so the log keeps some of it in a file for later starts.
    @Test("starts more often than it has spares, although all space that it frees is taken")
    func greedyNeighbour() throws {
        var disk = VirtualDisk()
        let first = try recovery(freeBytes: 1 << 30)
        var (log, steps) = (first.log, first.directives)
        log.didComplete(first.token)
        _ = log.maintain(into: &steps)
        disk.perform(all: steps)
        func usedBytes() -> Int { disk.content.values.reduce(0) { $0 + $1.count } }
        for start in 1...8 {
            let capacity = usedBytes()
            for step in try recovery(of: disk.content, freeBytes: 0).directives {
                disk.perform(all: [step])
                #expect(usedBytes() <= capacity, "start \(start)")
            }
        }
    }
}
