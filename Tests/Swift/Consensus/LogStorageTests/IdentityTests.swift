import Base
import LogStorage
import Testing

@Suite("The cluster's id in a log")
struct IdentityTests {
    private let id = ClusterID(origin: 0, nonce: 7)

    @Test("an id from before format 4 leaves the files to older programs")
    func earlierFormat() throws {
        var disk = try LoggedDisk()
        disk.log.identify(as: .legacy)
        disk.write(.entries(g1, entries(1...3)))
        #expect(try disk.restarted().log.format == .first)
        var marks = LogMarks(log: 1)
        marks.clusterID = .legacy
        #expect(marks.encoded() == LogMarks(log: 1).encoded())
    }

    @Test("each half is saved without any record, and outlives restarts and new segments")
    func halves() throws {
        var disk = try LoggedDisk()
        for known in [ClusterID(origin: 5), ClusterID(origin: 5, nonce: 7)] {
            disk.log.identify(as: known)
            disk.flushAll()
            #expect(try disk.restarted().restarted().log.clusterID == known)
        }
        _ = disk.fillSegment(g1, from: 1)
        let restarted = try disk.restarted()
        #expect(restarted.log.clusterID.nonce == 7 && restarted.log.format == .fourth)
    }

    @Test("it outlives damage")
    func damage() throws {
        var disk = try LoggedDisk()
        disk.log.identify(as: id)
        disk.flushAll()
        _ = disk.fillSegment(g1, from: 1)
        disk.flip(disk.segments[disk.segments.count - 2], at: 600)
        let restarted = try disk.restarted()
        #expect(!restarted.recovery.damage.isEmpty)
        #expect(try restarted.restarted().log.clusterID == id)
    }

    @Test("marks that do not decode are damage of their file, and of no group")
    func damagedMarks() throws {
        let cut = LogMarks(log: 1).encoded().slice(0..<3)
        let failure = try #require(throws: DecodeFailure.self) { try LogMarks(decoding: cut) }
        let damage = LogMarks.damage(failure)
        #expect(damage.file == LogMarks.file && damage.what == "\(failure)")
        #expect(damage.affected.isEmpty)
    }

    @Test("no power cut keeps a later record without it", arguments: 1...8)
    func powerCut(seed: UInt64) throws {
        var (before, random) = (try LoggedDisk(), SeededRandom(seed: seed))
        before.write(.entries(g1, entries(1...2)))
        before.log.identify(as: id)
        before.log.append(.entries(g1, entries(3...3)))
        var directives: [StorageDirective] = []
        _ = before.log.flush(into: &directives)
        for done in 0...directives.count {
            var disk = before.disk
            disk.perform(all: Array(directives.prefix(done)))
            disk.cutPower(&random)
            let after = try LoggedDisk(disk: disk)
            let count = after.recovery.groups[g1]?.entries.count
            #expect(count == 3 ? after.log.clusterID == id : count == 2 && done < directives.count)
        }
    }
}

@Suite("A log that was left and is put back")
struct PutBackTests {
    /// The first log is left under the number 7. The present one has files of the same names.
    private func twoLogs() throws -> (disk: VirtualDisk, first: SortedMap<FileName, Bytes>) {
        var first = try LoggedDisk()
        _ = first.fillSegment(g1, from: 1)
        let name = SnapshotFile.name(group: g3, index: LogIndex(1))
        first.disk.perform(all: [.create(name, zeroFilledBytes: 8), .synchronize(name)])
        let files = used(first.disk.content)
        var directives: [StorageDirective] = []
        LeftFiles.leave(files.keys, number: 7, into: &directives)
        first.disk.perform(all: directives)
        var present = try LoggedDisk(disk: first.disk)
        _ = present.fillSegment(g2, from: present.fillSegment(g2, from: 1))
        return (present.disk, files)
    }

    private func used(_ files: SortedMap<FileName, Bytes>) -> SortedMap<FileName, Bytes> {
        var files = files
        for name in files.keys where LeftFiles.contains(name) || SegmentNames.isSpare(name) {
            files[name] = nil
        }
        return files
    }

    @Test("comes back whole, and no file is lost, wherever the power goes", arguments: 1...8)
    func powerCut(seed: UInt64) throws {
        let (start, first) = try twoLogs()
        var (planned, random) = (StoredFiles(start.content), SeededRandom(seed: seed))
        let directives = planned.putBackLog(7, leaving: 8)
        for done in 0...directives.count {
            var disk = start
            disk.perform(all: Array(directives.prefix(done)))
            disk.cutPower(&random)
            var stored = StoredFiles(disk.content)
            disk.perform(all: stored.putBackLog(7, leaving: 9))
            #expect(stored.contents == disk.content, "after \(done)")
            #expect(used(disk.content) == first, "after \(done)")
            #expect(start.content.values.allSatisfy(disk.content.values.contains))
        }
    }

    @Test("is not found under another number, or a second time")
    func once() throws {
        var stored = StoredFiles(try twoLogs().disk.content)
        let counts = [77, 7, 7].map { stored.putBackLog($0, leaving: 8).count }
        #expect(counts[0] == 0 && counts[1] > 0 && counts[2] == 0)
    }
}
