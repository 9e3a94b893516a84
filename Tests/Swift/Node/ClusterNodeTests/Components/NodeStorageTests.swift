import Base
import ClusterNode
import LogStorage
import Raft
import Replication
import Settings
import Testing

@Suite("The storage of a node")
struct NodeStorageTests {
    private static let group = ReplicaGroupID(100)
    private static let start = Instant(nanoseconds: 0)

    /// The storage of a new node, whose recovered log is not durable yet.
    private struct Disk {
        var storage: NodeStorage
        let startToken: StorageToken

        init() throws {
            let identity = LogIdentity(
                cluster: 1, node: NodeID(1), incarnation: Incarnation(1))
            let recovery = try WriteAheadLog.recover(
                from: StoredFiles(), identity: identity, settings: LogStorageSettings(),
                random: SeededRandom(seed: 1))
            startToken = recovery.token
            storage = NodeStorage(
                recovery.log, startToken: recovery.token, cluster: 1,
                segmentBytes: LogStorageSettings().segmentBytes, segmentsMaximum: 8)
        }

        /// The size of each snapshot that has gone to a worker to be freed.
        private(set) var releasedBytes: [Int] = []

        /// The lines of all directives. Completes every token that the disk gets, if `completes`.
        mutating func lines(completing completes: Bool = false) -> [String] {
            var lines: [String] = []
            for directive in storage.takeDirectives() {
                switch directive {
                case .disk(let lane, let steps):
                    lines.append("disk \(lane)")
                    guard completes else { continue }
                    for case .complete(let token) in steps { storage.completed(token) }
                case .replicaCreated(let group, _, _): lines.append("created \(group)")
                case .durable(_, .write(let token)): lines.append("durable \(token.rawValue)")
                case .durable: lines.append("snapshot recorded")
                case .successorBegan: lines.append("successor began")
                case .recovered: lines.append("recovered")
                case .snapshotSaved(_, _, let file): lines.append("saved \(file)")
                case .snapshotWanted(let group): lines.append("wants snapshot of \(group)")
                case .marksSaved: lines.append("marks saved")
                case .marksPostponed: lines.append("marks postponed")
                case .logLeft: lines.append("log left")
                case .snapshotPostponed(let group, let bytes):
                    lines.append("postponed \(bytes) bytes of \(group)")
                case .snapshotPossible(let group, _): lines.append("has space for \(group)")
                case .arrivalDropped(let group, _, _): lines.append("dropped arrival of \(group)")
                case .release(let body): releasedBytes.append(body.count)
                }
            }
            return lines
        }
    }

    @Test("the node may take part only when the recovered log is durable again")
    func recovers() throws {
        var disk = try Disk()
        #expect(!disk.storage.isRecovered)
        disk.storage.completed(disk.startToken)
        #expect(disk.storage.isRecovered)
        #expect(disk.lines() == ["recovered"])
    }

    @Test("a replica's write is reported when its batch is synced, and not before")
    func durability() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        _ = disk.lines()
        disk.storage.append(.hardState(Self.group, term: Term(2), vote: nil))
        disk.storage.awaitDurability(
            of: .write(WriteToken(5)), in: Self.group, at: Self.start)
        #expect(disk.storage.oldestWait == Self.start)
        #expect(disk.lines() == [])
        disk.storage.flush()
        #expect(disk.lines(completing: true) == ["disk log"])
        #expect(disk.lines() == ["durable 5"])
        #expect(disk.storage.oldestWait == nil)
    }

    @Test("long commands wait while a whole batch waits behind a slow sync")
    func longCommands() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        let payload = Bytes([UInt8](repeating: 0, count: 1 << 20))
        let late = Self.start + .milliseconds(700)
        for number in 1...4 as ClosedRange<UInt64> {
            #expect(disk.storage.refusalOfLongCommand(bytes: 100_000, at: late) == nil)
            let entry = LogEntry(
                index: LogIndex(number), term: Term(1), kind: .command, payload: payload)
            disk.storage.append(.entries(Self.group, [entry]))
            disk.storage.awaitDurability(
                of: .write(WriteToken(number)), in: Self.group, at: Self.start)
        }
        #expect(disk.storage.refusalOfLongCommand(bytes: 100_000, at: late) == .overloaded)
        #expect(disk.storage.refusalOfLongCommand(bytes: 200, at: late) == nil)
        #expect(disk.storage.refusalOfLongCommand(bytes: 100_000, at: Self.start) == nil)
    }

    @Test("an idle log gets one empty batch behind its last records, and no more")
    func confirmsOnce() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        _ = disk.lines()
        disk.storage.append(.hardState(Self.group, term: Term(2), vote: nil))
        let batches = (1...4).map { second in
            disk.storage.confirmIfIdle(at: Self.start + .seconds(second))
            disk.storage.flush()
            return disk.lines(completing: true).count
        }
        #expect(batches == [1, 1, 0, 0])
    }

    @Test("a replica is created once, when its id is durable")
    func createsReplicas() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        _ = disk.lines()
        for id in [1, 2] as [UInt64] {
            disk.storage.createReplica(ReplicaID(id), of: Self.group, requester: nil)
        }
        disk.storage.flush()
        #expect(disk.lines(completing: true) == ["disk log"])
        #expect(disk.lines() == ["created \(Self.group)"])
    }

    private func material(_ origin: SnapshotMaterial.Origin) -> SnapshotMaterial {
        SnapshotMaterial(
            group: Self.group, position: SnapshotPosition(index: LogIndex(5), term: Term(1)),
            origin: origin, configuration: .empty,
            body: Bytes([UInt8](repeating: 1, count: 1_000)))
    }

    @Test("a worker frees a snapshot's body once it is saved, or has found no space")
    func releasesBodies() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        disk.storage.save(material(.own), of: ReplicaID(1))
        _ = disk.lines(completing: true)
        #expect(disk.releasedBytes == [])
        #expect(disk.lines().count == 1 && disk.releasedBytes == [1_000])
        disk.storage.measured(DiskSpace(freeBytes: 500, totalBytes: 1 << 30), at: Self.start)
        disk.storage.save(material(.own), of: ReplicaID(1))
        #expect(disk.lines().count == 1 && disk.releasedBytes == [1_000, 1_000])
    }

    @Test("a snapshot without space is made when there is some, and a received one is dropped")
    func postponesSnapshots() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        _ = disk.lines()
        disk.storage.measured(DiskSpace(freeBytes: 500, totalBytes: 1 << 30), at: Self.start)
        disk.storage.save(material(.own), of: ReplicaID(1))
        #expect(disk.lines() == ["postponed 1000 bytes of \(Self.group)"])
        let sender = RaftMember(node: NodeID(2), replica: ReplicaID(2))
        disk.storage.save(material(.received(from: sender)), of: ReplicaID(1))
        #expect(
            disk.lines() == [
                "dropped arrival of \(Self.group)", "postponed 1000 bytes of \(Self.group)",
            ])
        disk.storage.measured(DiskSpace(freeBytes: 900, totalBytes: 1 << 30), at: Self.start)
        #expect(disk.lines() == [])
        disk.storage.measured(DiskSpace(freeBytes: 5_000, totalBytes: 1 << 30), at: Self.start)
        #expect(disk.lines() == ["has space for \(Self.group)"])
    }

    @Test("a disk that refuses a snapshot counts as full for a while, whatever it reports")
    func refusedSnapshot() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        _ = disk.lines()
        let ample = DiskSpace(freeBytes: 1 << 40, totalBytes: 1 << 40)
        disk.storage.measured(ample, at: Self.start)
        #expect(disk.storage.level == .ample)
        disk.storage.save(material(.own), of: ReplicaID(1))
        var tokens: [StorageToken] = []
        for case .disk(_, let steps) in disk.storage.takeDirectives() {
            for case .complete(let token) in steps { tokens.append(token) }
        }
        disk.storage.ranOutOfSpace(try #require(tokens.first), at: Self.start)
        #expect(disk.lines() == ["postponed 1000 bytes of \(Self.group)", "disk bulk"])
        disk.storage.measured(ample, at: Self.start + .seconds(9))
        #expect(disk.storage.level == .full)
        disk.storage.measured(ample, at: Self.start + .seconds(10))
        #expect(disk.storage.level == .ample)
        #expect(disk.lines() == ["has space for \(Self.group)"])
    }

    @Test("the log may grow to a quarter of the snapshots while the disk has space")
    func logGrowsWithSnapshots() throws {
        var storage = try Disk().storage
        let bytes = 24 * LogStorageSettings().segmentBytes
        for (group, allowed): (UInt32, Int) in [(100, 8), (101, 12), (102, 18)] {
            storage.restored(ReplicaGroupID(group), snapshot: nil, bytes: bytes)
            #expect(storage.segmentsAllowed == allowed)
        }
        storage.removeReplica(of: Self.group, in: Term(1))
        #expect(storage.segmentsAllowed == 12)
        storage.measured(DiskSpace(freeBytes: 500, totalBytes: 1 << 40), at: Self.start)
        #expect(storage.segmentsAllowed == 8)
    }

    /// No purge reaches such a file, so it would keep texts after they have expired.
    @Test("a removed replica leaves no snapshot file, also if the log did not name it yet")
    func removesUnnamedSnapshot() throws {
        var disk: Disk = try Disk()
        disk.storage.completed(disk.startToken)
        _ = disk.lines()
        let older: FileName = SnapshotFile.name(group: Self.group, index: LogIndex(2))
        let newer: FileName = SnapshotFile.name(group: Self.group, index: LogIndex(5))
        disk.storage.restored(Self.group, snapshot: older, bytes: 0)
        disk.storage.save(material(.own), of: ReplicaID(1))
        #expect(disk.lines(completing: true) == ["disk bulk"])
        #expect(disk.lines() == ["saved \(newer)"])
        disk.storage.append(
            .snapshotInstalled(Self.group, index: LogIndex(5), term: Term(1), file: newer))
        disk.storage.removeReplica(of: Self.group, in: Term(1))
        disk.storage.flush()
        // A power cut could still bring back a log that needs one of the files.
        #expect(disk.lines(completing: true) == ["disk log"])
        var removed: [FileName] = []
        for case .disk(_, let steps) in disk.storage.takeDirectives() {
            for case .remove(let file) in steps { removed.append(file) }
        }
        #expect(removed == [older, newer])
    }

    @Test("an old snapshot file is removed only when the log names the next one")
    func snapshots() throws {
        var disk = try Disk()
        disk.storage.completed(disk.startToken)
        _ = disk.lines()
        let first = SnapshotPosition(index: LogIndex(5), term: Term(1))
        disk.storage.snapshotNamed(first, of: Self.group)
        #expect(disk.lines() == [])
        let second = SnapshotPosition(index: LogIndex(9), term: Term(1))
        disk.storage.snapshotNamed(second, of: Self.group)
        guard case .disk(.bulk, let steps)? = disk.storage.takeDirectives().first else {
            Issue.record("nothing removed")
            return
        }
        var removed: [FileName] = []
        for case .remove(let file) in steps { removed.append(file) }
        #expect(removed == [SnapshotFile.name(group: Self.group, index: LogIndex(5))])
    }
}
