public import Base
import HistoryStorage
import LogStorage

/// Deletes the older backups of a series, and the files that no backup needs. A *series* is the
/// successive backups of one cluster in an S3 bucket. They share their files, and each has a
/// manifest that lists those it needs.
///
/// - Manifests are deleted before files, so each backup that is listed stays complete.
/// - If the cluster has lost files, the newest backup lacks them. An old backup then stays if it is
///   complete, or has one of those files (`BackupManifest.mayReplace`).
/// - Before each batch of deletions, the nodes confirm that no other backup has begun, since that
///   backup could reuse the files.
/// - Objects whose names are not those of a backup's files stay. The exception is the object that a
///   cluster writes to reserve a new series for itself, if that series never got a backup.
public struct SeriesPruning<Store: ObjectStore> {
    /// How long files that no manifest names are kept, so that an interrupted backup can be retried
    /// without uploading them again.
    private static var graceMilliseconds: Int64 { 7 * 86_400_000 }

    private let store: Store
    /// Files written since this time, in ISO 8601, are kept even if no manifest names them.
    private let graceStart: String

    public private(set) var deletedBackupsCount = 0
    public private(set) var deletedFilesCount = 0

    public init(in store: Store, at now: WallTime) {
        self.store = store
        graceStart = Self.graceStart(at: now)
    }

    static func graceStart(at now: WallTime) -> String {
        WallTime(milliseconds: now.milliseconds - graceMilliseconds).iso8601
    }

    /// Prunes the series that got a new backup. Other series are only cleaned up if they have no
    /// backup, so a cluster that began empty by mistake deletes no good backup.
    ///
    /// - Parameter standing: asks the nodes whether this is still the cluster's only running
    ///   backup.
    public mutating func prune(
        _ writer: SeriesWriter<Store>, keeping count: Int, standing: () throws -> BackupStanding
    ) throws {
        invariant(count >= 1, "keeping \(count) backups")
        try prune(writer.series, writer.listing, keeping: count, standing: standing)
        for series in writer.otherSeries where series.backups.isEmpty {
            let listing = try series.listing(in: store, graceStart: graceStart)
            try prune(series, listing, keeping: .max, standing: standing)
        }
    }

    private mutating func prune(
        _ series: BackupSeries, _ listing: SeriesListing, keeping count: Int,
        standing: () throws -> BackupStanding
    ) throws {
        var old = listing.backups.dropLast(count)
        var newest: BackupManifest?
        // `needed` has the files of the backups that stay, and `released` those of deleted backups.
        var (needed, released) = (NamedFiles(), NamedFiles())
        for backup in listing.backups.suffix(count) {
            guard let manifest = try series.manifest(of: backup, in: store) else {
                throw SeriesFailure.vanished(key: series.key(ofManifest: backup))
            }
            needed.add(manifest)
            newest = manifest
        }
        for backup in old {
            do {
                guard let manifest = try series.manifest(of: backup, in: store) else { continue }
                if newest?.mayReplace(manifest) == false {
                    needed.add(manifest)
                    old.removeAll { $0 == backup }
                } else {
                    released.add(manifest)
                }
            } catch SeriesFailure.unreadable {
                // The manifest is deleted, and its files are treated like files that no manifest
                // names.
                continue
            }
        }
        for backup in old {
            try delete([series.key(ofManifest: backup)], standing())
            deletedBackupsCount += 1
        }
        let unneeded = listing.parts.filter { part in
            !needed.parts.contains(part)
                && (released.parts.contains(part) || !listing.recentParts.contains(part))
        }
        var keys = unneeded.map { series.key(of: $0.file.text) }.sorted()
        let abandoned = listing.backups.isEmpty ? listing.reservations : []
        for (name, object) in listing.objects
        where (BackupFile.isValid(name) || abandoned.contains(name)) && !needed.contains(name)
            && (released.contains(name) || object.modified < graceStart)
        {
            keys.append(object.key)
        }
        for start in stride(from: 0, to: keys.count, by: Store.transfersMaximum) {
            let batch = Array(keys[start...].prefix(Store.transfersMaximum))
            try delete(batch, standing())
            deletedFilesCount += batch.count
        }
    }

    private func delete(_ keys: [String], _ standing: BackupStanding) throws {
        switch standing {
        case .running: try store.delete(keys)
        case .superseded: throw SeriesFailure.superseded
        case .unknown: throw SeriesFailure.unconfirmed
        }
    }
}

/// The files that some manifests name.
private struct NamedFiles {
    private(set) var parts = Set<AttachmentPart>()
    private var others = Set<String>()

    mutating func add(_ manifest: BackupManifest) {
        for group in manifest.groups { parts.formUnion(group.parts) }
        others.formUnion(manifest.statesAndRuns.map(\.name.text))
    }

    func contains(_ name: String) -> Bool {
        FileName(name).flatMap(AttachmentPart.init).map(parts.contains) ?? others.contains(name)
    }
}
