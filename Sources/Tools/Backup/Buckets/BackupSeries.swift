public import Base
import HistoryStorage
import LogStorage
import Replication

/// A *series*: the successive backups of one cluster in an S3 bucket. They share their files in one
/// folder, and each has its own manifest, which lists its files. A cluster begins a new series if
/// it does not continue the history of the last backup, as after a restore.
///
/// Manifests have no cluster id, so the timelines decide: a cluster continues a series only if none
/// of its timelines after the last backup's began with a restore. `CutCheck` keeps the timelines of
/// a cut, so one capture is compared with any number of series. A folder has no such rule, because
/// the operator names the one backup that is to be replaced. Since a test restore looks exactly
/// like a real one, a command that reads a backup refuses a prefix with several series.
public struct BackupSeries: Hashable, Sendable {
    /// The largest state of a replica group that `restoreTime` reads into memory. It skips larger
    /// ones, because its result is only shown to the operator.
    private static let stateBytesMaximum = 256 << 20

    /// A cluster and its restored copy must not write into the same series. So a cluster reserves a
    /// new series with an object whose name is this prefix and its cluster id.
    public static let reservationPrefix = "begun-by-"

    /// The name of the series' folder: the time at which the series began.
    public let name: TimeName
    /// The series' backups, the oldest first. Empty if the first backup was interrupted.
    public let backups: [TimeName]

    public init(_ name: TimeName, backups: [TimeName] = []) {
        self.name = name
        self.backups = backups
    }

    public init(_ name: TimeName, in store: some ObjectStore) throws {
        var backups: [TimeName] = []
        try store.forEachObject(startingWith: "\(name)/\(TimeName.manifestPrefix)") { object in
            let file = object.key.dropFirst("\(name)/".count)
            if let backup = TimeName(manifest: file) { backups.append(backup) }
        }
        self.init(name, backups: backups.sorted())
    }

    /// Lists all series in the bucket, the oldest first.
    public static func all(in store: some ObjectStore) throws -> [BackupSeries] {
        try store.folders().compactMap { TimeName($0) }.sorted().map { try Self($0, in: store) }
    }

    public func key(of file: String) -> String { "\(name)/\(file)" }

    public func key(ofManifest backup: TimeName) -> String {
        key(of: "\(TimeName.manifestPrefix)\(backup)")
    }

    /// Reads a backup's manifest; nil if it does not exist.
    public func manifest(of backup: TimeName, in store: some ObjectStore) throws -> BackupManifest?
    {
        let key = key(ofManifest: backup)
        guard let bytes = try store.read(key) else { return nil }
        do throws(BackupFailure) {
            return try BackupManifest(decoding: bytes)
        } catch {
            throw SeriesFailure.unreadable(key: key, error)
        }
    }

    /// When the cluster that made this backup was restored; nil if it was not, or no state tells.
    ///
    /// A restore begins a timeline in every replica group, so it is usually enough to read the
    /// smallest group's state. A state from before format 3 has no timelines (`unnamed`).
    public func restoreTime(
        of manifest: BackupManifest, in store: some ObjectStore
    ) throws -> WallTime? {
        for group in manifest.groups.sorted(by: { $0.stateBytes < $1.stateBytes })
        where group.timeline != .unnamed && group.stateBytes <= Self.stateBytesMaximum {
            guard let state = try store.read(key(of: group.stateFile.text)) else { continue }
            do throws(BackupFailure) {
                guard let origin = try group.image(in: state).rules.timelines.origin else {
                    continue
                }
                return origin.cause == .restore ? origin.time : nil
            } catch {
                // Skip a damaged state: the other states have the time too, and `restore --check`
                // reports the damage.
                continue
            }
        }
        return nil
    }

    /// Lists the series' objects.
    ///
    /// - Parameter graceStart: a time in ISO 8601. Attachment parts written since then count as
    ///   `recentParts`.
    public func listing(in store: some ObjectStore, graceStart: String? = nil) throws
        -> SeriesListing
    {
        let prefix = key(of: "")
        var listing = SeriesListing()
        try store.forEachObject(startingWith: prefix) { object in
            let name = String(object.key.dropFirst(prefix.count))
            if let part = FileName(name).flatMap(AttachmentPart.init),
                part.range.count == object.bytes
            {
                listing.parts.insert(part)
                if object.isArchived { listing.archivedParts.insert(part) }
                if let graceStart, object.modified >= graceStart {
                    listing.recentParts.insert(part)
                }
            } else {
                listing.objects[name] = object
            }
        }
        return listing
    }
}

/// The objects of a series at one moment.
public struct SeriesListing: Sendable {
    /// The attachment parts whose objects have the right size. There can be many millions, so they
    /// are kept as numbers and not as names.
    fileprivate(set) var parts = Set<AttachmentPart>()
    /// The parts that were written so recently that an interrupted backup may still need them.
    fileprivate(set) var recentParts = Set<AttachmentPart>()
    /// The parts in an archive storage class, from which a restore cannot read.
    fileprivate var archivedParts = Set<AttachmentPart>()
    /// All other objects, by their names within the series.
    fileprivate(set) var objects: SortedMap<String, StoredObject> = SortedMap()

    init() {}

    /// The backups that have a manifest, the oldest first.
    var backups: [TimeName] { objects.keys.compactMap { TimeName(manifest: $0) } }

    /// The names of the objects with which clusters have reserved the series.
    var reservations: [String] {
        objects.keys.filter { $0.hasPrefix(BackupSeries.reservationPrefix) }
    }

    /// Whether the series has the file with the right size.
    public func has(_ file: BackupFile) -> Bool {
        AttachmentPart(file.name).map(parts.contains)
            ?? (objects[file.name.text]?.bytes == file.bytes)
    }

    /// The manifest's files that are in an archive storage class, from which a restore cannot read.
    public func archivedFiles(of manifest: BackupManifest) -> [BackupFile] {
        manifest.statesAndRuns.filter { objects[$0.name.text]?.isArchived == true }
            + manifest.parts.filter(archivedParts.contains).map(BackupFile.init)
    }

    public func missingFiles(of manifest: BackupManifest) -> [BackupFile] {
        manifest.statesAndRuns.filter { !has($0) }
            + manifest.parts.filter { !parts.contains($0) }.map(BackupFile.init)
    }
}
