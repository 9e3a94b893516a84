import Backup
import Base
import FaultTesting
import HistoryStorage
import LogStorage

/// A bucket for backups. It checks *SeriesStaysWhole* after each change: each manifest's files are
/// there, and a series that has had a backup keeps one.
final class VirtualStore: ObjectStore {
    /// The folder from which files are uploaded.
    var scratch = VirtualFolder("scratch")
    var now = WallTime(milliseconds: 0)
    /// The change that takes effect and then fails, counted from 1; 0 for none.
    var failingChange = 0
    /// The keys of the last backups that commands have reported, by their series.
    var newest = SortedMap<TimeName, String>()
    private(set) var checksCount = 0
    private static let garbage: Bytes = "garbage"
    private var objects = SortedMap<String, (bytes: Bytes, time: WallTime)>()

    func folders() -> [String] {
        Set(objects.keys.map { String($0.prefix { $0 != "/" }) }).sorted()
    }

    func forEachObject(startingWith prefix: String, _ visit: (StoredObject) -> Void) {
        for (key, object) in objects where key.hasPrefix(prefix) {
            visit(StoredObject(key: key, bytes: object.bytes.count, modified: object.time.iso8601))
        }
    }

    func read(_ key: String) -> Bytes? { objects[key]?.bytes }

    func matches(_ key: String, fileAt path: String, in range: Range<Int>) throws -> Bool {
        try read(key)?.slice(range) == scratch.read(path).slice(range)
    }

    func write(_ bytes: Bytes, to key: String) throws {
        objects[key] = (bytes, now)
        try didChange(checks: key.contains("manifest"))
    }

    func startUpload(fileAt path: String, to key: String) throws {
        try write(try scratch.read(path), to: key)
    }

    func finishUploads() {}

    func delete(_ keys: [String]) throws {
        for key in keys { objects[key] = nil }
        try didChange(checks: true)
    }

    func damage(_ key: String) { objects[key] = (Self.garbage, now) }

    /// The folder that a restore gets when it downloads a series' last backup.
    func download(_ series: BackupSeries) throws -> VirtualDisk {
        var disk = VirtualDisk()
        guard let last = series.backups.last, let manifest = try series.manifest(of: last, in: self)
        else { return disk }
        for file in manifest.files {
            disk.save(read(series.key(of: file.text)) ?? Bytes(), as: file)
        }
        disk.save(manifest.encoded(), as: BackupManifest.file)
        return disk
    }

    private func didChange(checks: Bool) throws {
        if checks { try check() }
        failingChange -= 1
        if failingChange == 0 { throw VirtualFolder.Interruption() }
    }

    private func check() throws {
        checksCount += 1
        for series in try BackupSeries.all(in: self) {
            let listing: SeriesListing = try series.listing(in: self)
            let last: String = series.backups.last.map(series.key(ofManifest:)) ?? ""
            if let reported = newest[series.name], last < reported {
                throw Violation("SeriesStaysWhole", "\(reported) is gone")
            }
            for backup in series.backups
            where read(series.key(ofManifest: backup)) != Self.garbage {
                guard let manifest = try series.manifest(of: backup, in: self),
                    let file = listing.missingFiles(of: manifest).first
                else { continue }
                throw Violation("SeriesStaysWhole", "the backup \(backup) lacks \(file.name)")
            }
        }
    }
}

/// Connects a backup to `SeriesWriter` and `SeriesPruning`, as `BucketTarget` of `clusterctl` does.
final class VirtualSeries: BackupTarget {
    let files: BackupFolder
    private(set) var writer: SeriesWriter<VirtualStore>
    private let bucket: VirtualStore
    private let keptCount: Int
    private var lease: BackupLease?

    var previous: BackupManifest? { writer.previous }
    var replaced: BackupManifest? { nil }
    var noun: String { "bucket" }

    init(in bucket: VirtualStore, cluster: String, id: ClusterID, keeping count: Int) throws {
        bucket.scratch = VirtualFolder("scratch")
        files = BackupFolder(bucket.scratch, cluster: cluster)
        writer = try SeriesWriter(to: bucket, cluster: cluster, id: id, at: bucket.now)
        (self.bucket, keptCount) = (bucket, count)
    }

    func begin(under lease: BackupLease) { self.lease = lease }

    func choosePrevious(for cut: CutCheck) throws {
        try writer.chooseSeries(objection: cut.objection)
    }

    func advance() throws { try lease?.renewIfDue() }

    func removeLeftovers() throws { try files.removeLeftovers(beside: nil) }

    func has(_ run: Run) -> Bool { writer.has(BackupFile(run)) }

    func has(_ part: AttachmentPart) -> Bool { writer.has(BackupFile(part)) }

    func store(_ part: AttachmentPart, bytes: Bytes) throws {
        try bucket.scratch.replace(part.file.text, by: bytes)
        try store(BackupFile(part))
    }

    func store(_ file: BackupFile) throws { try writer.send(file, at: file.name.text) }

    func complete(_ manifest: BackupManifest) throws {
        for state in manifest.states { try store(state) }
        for key in writer.oldestReusedKeys(of: manifest) where bucket.read(key) == nil {
            throw Violation("SeriesStaysWhole", "\(key) is reused, but missing")
        }
        let name: TimeName = try writer.publish(manifest, standing: standing)
        bucket.newest[writer.series.name] = writer.series.key(ofManifest: name)
        var pruning = SeriesPruning(in: bucket, at: bucket.now)
        try pruning.prune(writer, keeping: keptCount, standing: standing)
    }

    private func standing() throws -> BackupStanding { try lease?.renew() ?? .unknown }
}
