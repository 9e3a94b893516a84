import LogStorage
import Testing
import Base

@Suite("Formats of files")
struct FormatTests {
    private static let old = ClusterFormat.first...ClusterFormat.first

    private static func rules(at index: UInt64) -> WriteAheadLogRecord {
        .entries(
            g1, [LogEntry(index: LogIndex(index), term: Term(1), kind: .rules, payload: "rules")])
    }

    /// What a program that reads `formats` says of the files.
    private static func failure(
        _ files: SortedMap<FileName, Bytes>, _ formats: ClosedRange<ClusterFormat>
    ) -> LogStorageFailure? {
        do throws(LogStorageFailure) {
            _ = try WriteAheadLog.recover(
                from: StoredFiles(files), identity: testIdentity, settings: smallSettings(),
                formats: formats, random: SeededRandom(seed: 1))
            return nil
        } catch {
            return error
        }
    }

    @Test("a log stays readable for older programs until it holds what they do not know")
    func firstFormatIsKept() throws {
        var disk = try LoggedDisk()
        disk.write(.entries(g1, entries(1...3)))
        #expect(disk.log.format == .first)
        #expect(Self.failure(disk.disk.content, Self.old) == nil)
        disk.write(Self.rules(at: 4))
        #expect(disk.log.format == .second)
        #expect(disk.segments.count == 2)
        #expect(
            Self.failure(disk.disk.content, Self.old)
                == .otherFormat(file: disk.newestSegment, found: 2, supported: Self.old))
    }

    @Test("what was written in both formats comes back, and the newer one is kept")
    func bothFormatsAreRead() throws {
        var disk = try LoggedDisk()
        disk.write(.entries(g1, entries(1...3)))
        disk.write(Self.rules(at: 4))
        disk.write(.entries(g1, entries(5...6)))
        let restarted = try disk.restarted()
        let group = try #require(restarted.recovery.groups[g1])
        #expect(
            group.entries.map(\.kind) == [.command, .command, .command, .rules, .command, .command])
        #expect(restarted.recovery.damage.isEmpty)
        #expect(restarted.log.format == .second)
        #expect(Self.failure(restarted.disk.content, Self.old) != nil)
    }

    @Test("a snapshot of a newer format is refused by name, whatever the log says of it")
    func newerSnapshotIsRefused() throws {
        var disk = try LoggedDisk()
        disk.write(.entries(g1, entries(1...3)))
        let newer = SnapshotFile(
            format: ClusterFormat(9), cluster: testIdentity.cluster, group: g1, index: LogIndex(2),
            term: Term(1), configuration: "", body: ["state"])
        var files = disk.disk.content
        files[newer.name] = newer.encode()
        let failure = try #require(Self.failure(files, ClusterFormat.supported))
        #expect(
            failure
                == .otherFormat(file: newer.name, found: 9, supported: ClusterFormat.supported))
        #expect(
            failure.description
                == "snapshot-1-2 has format 9, this program reads formats 1 to 8: a newer program"
                + " wrote it. All files are left as they are")
        #expect(Self.failure(files, .first...ClusterFormat(9)) == nil)
    }
}
