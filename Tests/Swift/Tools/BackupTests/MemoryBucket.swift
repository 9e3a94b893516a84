import Backup
import Base
import HistoryStorage
import LogStorage
import Testing

/// What a cluster gives one backup: `g1`, and `g100` with its history files.
struct Capture {
    let manifest: BackupManifest
    /// By the names of the files.
    private(set) var contents: [String: Bytes] = [:]

    /// - Parameters:
    ///   - ends: the last flush of each history file.
    ///   - purge: the generation of all files, and a number that stands for what it has removed.
    init(
        at time: WallTime, runs ends: [UInt64], purge: (UInt64, removed: UInt8) = (0, 0),
        cluster: String = "harbor"
    ) throws {
        let flushes = ends.map { HistoryFlush(lineage: 7, number: $0, stamp: $0) }
        var groups = [
            try Self.group(1, at: time, flush: .none),
            try Self.group(100, at: time, flush: flushes.last ?? .none),
        ]
        groups[1].runs = zip([0] + ends, flushes).map { before, last in
            let name = RunName(
                group: ReplicaGroupID(100), first: before + 1, last: last, generation: purge.0)
            return Run(name, bytes: 2)
        }
        manifest = BackupManifest(cluster: cluster, time: time, groups: groups)
        for file in manifest.contents {
            contents[file.name.text] = Bytes(file.bytes == 2 ? [0, purge.removed] : [1])
        }
    }

    /// The same with the three parts of `ColdBackup`.
    init(withPartsAt time: WallTime) throws {
        var group = try ColdBackup(at: time).manifest.groups[0]
        group.runs = [Run(RunName(group: group.id, first: 1, last: group.flush), bytes: 2)]
        let groups = [try Self.group(1, at: time, flush: .none), group]
        manifest = BackupManifest(cluster: "harbor", time: time, groups: groups)
        for file in manifest.contents {
            contents[file.name.text] = Bytes([UInt8](repeating: 1, count: file.bytes))
        }
    }

    /// Each time gives another state.
    private static func group(
        _ id: UInt32, at time: WallTime, flush: HistoryFlush
    ) throws -> BackupManifest.Group {
        var writer = ByteWriter()
        writer.write(id, LogIndex(50), flush, UInt64(time.milliseconds), UInt64(1))
        writer.write(list: [HistoryFlush]())
        var reader = ByteReader(writer.take())
        return try BackupManifest.Group(from: &reader)
    }
}

/// A bucket, and a cluster that runs one backup at a time. After each change it checks that all
/// listed backups are whole.
final class MemoryBucket {
    struct Interruption: Error {}

    var stored: [String: (bytes: Bytes, modified: WallTime)] = [:]
    var now = WallTime(milliseconds: 1_800_000_000_000)
    /// The process whose backup the nodes run.
    var running: Int?
    /// By the keys of the manifests that were written.
    var captures: [String: Capture] = [:]
    /// Manifests that a late process has written, and must withdraw.
    var late: Set<String> = []
    private var processesCount = 0

    var manifests: [String] { stored.keys.filter { captures[$0] != nil }.sorted() }

    /// The files that no backup names.
    var surplus: [String] {
        let needed = Set(manifests.flatMap { Array(files(of: $0).keys) + [$0] })
        return stored.keys.filter { !needed.contains($0) }.sorted()
    }

    func copy() -> MemoryBucket {
        let copy = MemoryBucket()
        (copy.stored, copy.now, copy.captures) = (stored, now, captures)
        return copy
    }

    func tick(days: Int64 = 0) -> WallTime {
        now = WallTime(milliseconds: now.milliseconds + 1_000 + days * 86_400_000)
        return now
    }

    func process(for capture: Capture) -> BackupProcess {
        processesCount += 1
        return BackupProcess(processesCount, self, capture)
    }

    func expectWhole() {
        for key in manifests where !late.contains(key) {
            for (file, bytes) in files(of: key) where stored[file]?.bytes != bytes {
                Issue.record("\(key) lacks \(file), or it has other bytes")
            }
        }
    }

    private func files(of manifest: String) -> [String: Bytes] {
        let series = manifest.prefix { $0 != "/" }
        let files = captures[manifest]?.contents.map { ("\(series)/\($0.key)", $0.value) }
        return Dictionary(uniqueKeysWithValues: files ?? [])
    }
}

/// One `clusterctl backup`. The paths of its local files are their names.
final class BackupProcess: ObjectStore {
    private let id: Int
    private let bucket: MemoryBucket
    private let capture: Capture

    /// They arrive as late as they may.
    private var runningUploads: [(path: String, key: String)] = []

    private(set) var requestsCount = 0
    private(set) var listingsCount = 0
    private(set) var uploads: [String] = []
    /// The process ends at this request, which still has its effect.
    var end: Int?
    /// The process stands still before this request, while another one runs.
    var stall: (request: Int, meanwhile: () -> Void)?
    /// Whether the cluster has another history than all backups in the bucket.
    var hasOtherHistory = false
    var clusterID = ClusterID.unknown
    /// The times of the backups that other clusters have made.
    var foreignBackups: [WallTime] = []

    init(_ id: Int, _ bucket: MemoryBucket, _ capture: Capture) {
        (self.id, self.bucket, self.capture) = (id, bucket, capture)
    }

    @discardableResult
    func run(keeping count: Int? = nil) throws -> SeriesWriter<BackupProcess> {
        let manifest = capture.manifest
        var writer = try SeriesWriter(
            to: self, cluster: manifest.cluster, id: clusterID, at: manifest.time)
        bucket.running = id
        try writer.chooseSeries {
            hasOtherHistory || foreignBackups.contains($0.time) ? "it differs" : nil
        }
        for file in manifest.contents where !writer.has(file) {
            try writer.send(file, at: file.name.text)
        }
        _ = try writer.publish(manifest, standing: standing)
        if let count {
            var pruning = SeriesPruning(in: self, at: manifest.time)
            try pruning.prune(writer, keeping: count, standing: standing)
        }
        if bucket.running == id { bucket.running = nil }
        return writer
    }

    /// Returns whether the backup has succeeded.
    @discardableResult
    func attempt(keeping count: Int) -> Bool {
        do {
            try run(keeping: count)
            return true
        } catch {
            #expect(error is MemoryBucket.Interruption || error is SeriesFailure, "\(error)")
            return false
        }
    }

    private func standing() throws -> BackupStanding {
        try request { bucket.running.map { $0 == id ? .running : .superseded } ?? .unknown }
    }

    /// - Parameter mayStall: false for a deletion, which follows its confirmation at once.
    private func request<Value>(mayStall: Bool = true, _ body: () -> Value) throws -> Value {
        requestsCount += 1
        if mayStall, requestsCount == stall?.request { stall?.meanwhile() }
        let value = body()
        guard requestsCount != end else { throw MemoryBucket.Interruption() }
        return value
    }

    private func change(_ key: String, to bytes: Bytes?) throws {
        try request(mayStall: bytes != nil) {
            bucket.stored[key] = bytes.map { ($0, bucket.now) }
            bucket.expectWhole()
        }
    }

    func folders() throws -> [String] {
        try request { Set(bucket.stored.keys.map { String($0.prefix { $0 != "/" }) }).sorted() }
    }

    func forEachObject(startingWith prefix: String, _ visit: (StoredObject) -> Void) throws {
        listingsCount += 1
        let objects = try request {
            bucket.stored.filter { $0.key.utf8.starts(with: prefix.utf8) }.map { key, object in
                StoredObject(key: key, bytes: object.bytes.count, modified: object.modified.iso8601)
            }
        }
        for object in objects { visit(object) }
    }

    func read(_ key: String) throws -> Bytes? { try request { bucket.stored[key]?.bytes } }

    func matches(_ key: String, fileAt path: String, in range: Range<Int>) throws -> Bool {
        try read(key)?.slice(range) == capture.contents[path]?.slice(range)
    }

    func write(_ bytes: Bytes, to key: String) throws {
        if !key.contains(BackupSeries.reservationPrefix) { bucket.captures[key] = capture }
        if stall?.request == requestsCount + 1 { bucket.late.insert(key) }
        try change(key, to: bytes)
    }

    func startUpload(fileAt path: String, to key: String) {
        uploads.append(path)
        runningUploads.append((path, key))
    }

    func finishUploads() throws {
        defer { runningUploads = [] }
        for (path, key) in runningUploads { try change(key, to: capture.contents[path]) }
    }

    func delete(_ keys: [String]) throws {
        for key in keys { try change(key, to: nil) }
    }
}
