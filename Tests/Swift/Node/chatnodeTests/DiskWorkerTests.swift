import Base
import Glibc
import LogStorage
import Settings
import SystemIO
import Testing
import chatnode

private enum Message: DiskReportCarrying, Equatable {
    case disk(DiskReport)
    init(_ report: DiskReport) { self = .disk(report) }
}

/// A temporary data directory, removed together with the value.
private struct DataDirectory: ~Copyable {
    let folder = Folder("/tmp/rookery-disk-\(SystemRandom.seed())")

    init() throws { try folder.create() }

    deinit {
        do {
            try folder.removeTree()
        } catch {
            print("left behind: \(folder.path): \(error)")
        }
    }
}

@Suite("A disk worker")
struct DiskWorkerTests {
    private let group = ReplicaGroupID(1)
    private let identity = LogIdentity(cluster: 1, node: NodeID(1), incarnation: Incarnation(1))

    private func settings() -> LogStorageSettings {
        var settings = LogStorageSettings()
        settings.segmentBytes = 64 << 10
        settings.batchBytesMaximum = 8 << 10
        return settings
    }

    private func entries(_ indices: ClosedRange<UInt64>) -> [LogEntry] {
        indices.map { index in
            LogEntry(
                index: LogIndex(index), term: Term(1), kind: .command,
                payload: Bytes([UInt8](repeating: UInt8(truncatingIfNeeded: index), count: 900)))
        }
    }

    /// Waits for the next reports.
    private func next(_ reports: Mailbox<Message>) -> ContiguousArray<Message> {
        var messages = ContiguousArray<Message>()
        reports.receive(into: &messages)
        return messages
    }

    @Test("writes a log that recovery reads back")
    func log() throws {
        let data = try DataDirectory()
        let reports = try Mailbox<Message>()
        let worker = try DiskWorker(folder: data.folder, reports: reports)
        let thread = try WorkerThread.start(name: "disk", worker)

        for start in UInt64(0)..<3 {
            let files = try StoredFiles(in: data.folder)
            let recovery = try WriteAheadLog.recover(
                from: files, identity: identity, settings: settings(),
                random: SeededRandom(seed: start))
            #expect(recovery.isNew == (start == 0))
            let expected = start == 0 ? [] : entries(1...start * 200)
            #expect((recovery.groups[group]?.entries ?? []) == expected)

            var log = recovery.log
            worker.perform(recovery.directives)
            #expect(next(reports) == [.disk(.completed(recovery.token))])
            log.didComplete(recovery.token)
            for index in start * 200 + 1...start * 200 + 200 {
                log.append(.entries(group, entries(index...index)))
                var directives: [StorageDirective] = []
                let token = log.flush(into: &directives)
                worker.perform(directives)
                let flushed = try #require(token)
                #expect(next(reports) == [.disk(.completed(flushed))])
                log.didComplete(flushed)
                var maintenance: [StorageDirective] = []
                if let token = log.maintain(into: &maintenance) {
                    worker.perform(maintenance)
                    #expect(next(reports) == [.disk(.completed(token))])
                    log.didComplete(token)
                }
            }
        }
        worker.stop()
        thread.join()
    }

    @Test("saves a snapshot that is read back")
    func snapshot() throws {
        let data = try DataDirectory()
        let reports = try Mailbox<Message>()
        let worker = try DiskWorker(folder: data.folder, reports: reports)
        let thread = try WorkerThread.start(name: "disk", worker)
        let snapshot = SnapshotFile(
            cluster: 1, group: group, index: LogIndex(7), term: Term(2), configuration: "n1",
            body: ["one", "two"])
        var directives: [StorageDirective] = []
        let token = StorageToken(.snapshot, number: 1)
        snapshot.save(reporting: token, into: &directives)
        worker.perform(directives)
        #expect(next(reports) == [.disk(.completed(token))])
        #expect(try data.folder.names() == ["snapshot-1-7"])
        let bytes = try data.folder.read("snapshot-1-7")
        let read = try SnapshotFile.decode(bytes, file: snapshot.name, cluster: 1)
        #expect(read.body == ["onetwo"])
        #expect(try StoredFiles(in: data.folder).contents.keys == [snapshot.name])
        worker.stop()
        thread.join()
    }

    @Test("carries out nothing after a failure")
    func failure() throws {
        let data = try DataDirectory()
        let reports = try Mailbox<Message>()
        let worker = try DiskWorker(folder: data.folder, reports: reports)
        let thread = try WorkerThread.start(name: "disk", worker)
        let missing = try #require(FileName("missing"))
        let other = try #require(FileName("other"))
        worker.perform([
            .create(other, zeroFilledBytes: 10), .synchronize(missing),
            .complete(StorageToken(.log, number: 1)),
        ])
        worker.perform([.remove(other), .complete(StorageToken(.log, number: 2))])
        thread.join()
        let messages = next(reports)
        #expect(messages.count == 1)
        guard case .disk(.failed(let failure)) = messages[0] else {
            Issue.record("\(messages)")
            return
        }
        #expect(failure.isMissing)
        #expect(failure.subject == data.folder.path(of: "missing"))
        #expect(try data.folder.names() == ["other"])
    }

    @Test("gives up what finds no space, and goes on with the rest")
    func fullDisk() throws {
        let data = try DataDirectory()
        // A file on a device that is always full.
        #expect(symlink("/dev/full", data.folder.path(of: "spare")) == 0)
        let spare = try #require(FileName("spare"))
        let other = try #require(FileName("other"))
        let reports = try Mailbox<Message>()
        let worker = try DiskWorker(folder: data.folder, onFullDisk: .skip, reports: reports)
        let thread = try WorkerThread.start(name: "disk", worker)
        let tokens = (1...2).map { StorageToken(.maintenance, number: $0) }
        worker.perform([
            .create(spare, zeroFilledBytes: 10), .create(other, zeroFilledBytes: 10),
            .complete(tokens[0]),
        ])
        #expect(next(reports) == [.disk(.outOfSpace(tokens[0]))])
        #expect(try data.folder.names() == ["spare"])
        worker.perform([.remove(spare), .complete(tokens[1])])
        #expect(next(reports) == [.disk(.completed(tokens[1]))])
        worker.stop()
        thread.join()
    }

    @Test("removes a file although an earlier directive of its list found no space")
    func removalAfterRefusal() throws {
        let data = try DataDirectory()
        #expect(symlink("/dev/full", data.folder.path(of: "spare")) == 0)
        try data.folder.replace("purged", by: "a deleted text")
        let names = try ["spare", "purged"].map { try #require(FileName($0)) }
        let reports = try Mailbox<Message>()
        let worker = try DiskWorker(folder: data.folder, onFullDisk: .skip, reports: reports)
        let thread = try WorkerThread.start(name: "disk", worker)
        let token = StorageToken(.maintenance, number: 1)
        worker.perform([
            .create(names[0], zeroFilledBytes: 10), .remove(names[1]), .complete(token),
        ])
        #expect(next(reports) == [.disk(.outOfSpace(token))])
        worker.stop()
        thread.join()
        #expect(try data.folder.names() == ["spare"])
    }

    @Test("nests new parts, keeps earlier ones in place, and removes a part from both places")
    func nestedParts() throws {
        let data = try DataDirectory()
        var lane = DiskLane(folder: data.folder)
        func write(_ text: String) throws {
            let name = try #require(FileName(text))
            let draft = try #require(FileName(text + ".unfinished"))
            let steps: [StorageDirective] = [
                .create(draft, zeroFilledBytes: 0), .write(draft, offset: 0, "part"),
                .rename(draft, to: name), .synchronizeDirectory,
            ]
            for step in steps { _ = try lane.perform(step) }
        }
        let (old, new) = ("attachment-100-1-a", "attachment-100-65-b")
        try write(old)
        #expect(try data.folder.names() == [old])
        lane.keepParts(in: .nested)
        try write(old)
        try write(new)
        #expect(try Folder(data.folder.path(of: "attachments/1")).names() == [new])
        #expect(try StoredFiles(in: data.folder).contents.keys.map(\.text) == [old, new])

        try data.folder.replace(new, by: "from a backup")
        #expect(DataFolder(data.folder).folder(of: new) == data.folder)
        _ = try lane.perform(.remove(try #require(FileName(new))))
        #expect(try DataFolder(data.folder).names() == [old])
    }

    @Test("writes a renamed file under its new name")
    func renaming() throws {
        let data = try DataDirectory()
        var lane = DiskLane(folder: data.folder)
        let names = try ["a", "b", "c"].map { try #require(FileName($0)) }
        let directives: [StorageDirective] = [
            .create(names[0], zeroFilledBytes: 4), .create(names[1], zeroFilledBytes: 4),
            .write(names[1], offset: 0, "old"), .rename(names[1], to: names[2]),
            .write(names[2], offset: 1, "new"), .rename(names[0], to: names[2]),
            .write(names[2], offset: 2, "x"), .synchronize(names[2]), .remove(names[2]),
            .remove(names[2]), .create(names[2], zeroFilledBytes: 2), .synchronizeDirectory,
        ]
        for directive in directives.prefix(5) { _ = try lane.perform(directive) }
        #expect(try data.folder.read("c") == "onew")
        for directive in directives[5...7] { _ = try lane.perform(directive) }
        #expect(try data.folder.read("c").array == [0, 0, UInt8(ascii: "x"), 0])
        for directive in directives[8...] { _ = try lane.perform(directive) }
        #expect(try data.folder.read("c").array == [0, 0])
    }
}
