import Backup
import Base
import HistoryStorage
import LogStorage
import SystemIO

/// Takes a backup into a bucket. Each history file and attachment part passes through a temporary
/// (scratch) folder, where it is checked. The states of the replica groups wait in that folder
/// until the end, because the backup may have to fetch newer states.
///
/// A series is a folder in the bucket whose backups continue each other and share their files.
final class BucketTarget: BackupTarget {
    let files: BackupFolder
    private let scratch: ScratchFolder
    private let bucket: Bucket
    /// How many of the newest backups `--keep` keeps; nil if all backups stay.
    private let keptCount: Int?
    private var writer: SeriesWriter<Bucket>
    private var pruning: SeriesPruning<Bucket>
    /// The key of the new manifest, once it is in the bucket.
    private var key = ""

    /// Why pruning failed, if it did. The backup is complete nevertheless.
    private(set) var pruningFailure: ControlFailure?

    var previous: BackupManifest? { writer.previous }
    var replaced: BackupManifest? { nil }
    var noun: String { "bucket" }

    init(
        _ address: BucketAddress, cluster: String, id: ClusterID, keeping count: Int?,
        _ options: BucketOptions
    ) throws(ControlFailure) {
        let (bucket, now) = (try options.bucket(at: address), SystemClock.now().wall)
        writer = try address.access {
            try SeriesWriter(to: bucket, cluster: cluster, id: id, at: now)
        }
        pruning = SeriesPruning(in: bucket, at: now)
        scratch = try options.scratch()
        files = BackupFolder(scratch.folder.path, cluster: cluster)
        (self.bucket, keptCount) = (bucket, count)
    }

    func begin(under lease: BackupLease) { bucket.lease = lease }

    /// Chooses the series that the new backup continues. `cut` has read the states of the replica
    /// groups that the new backup has captured.
    func choosePrevious(for cut: CutCheck) throws(ControlFailure) {
        if let prefix = cut.attachmentPrefix(around: bucket.address.description) {
            throw .bad(
                "\(prefix) is the prefix for old attachments, and a backup would be lost with it:"
                    + " choose an address outside it")
        }
        try bucket.address.access { try writer.chooseSeries(objection: cut.objection) }
    }

    func advance() throws(ControlFailure) { try bucket.advanceUploads() }

    func removeLeftovers() throws { try files.removeLeftovers(beside: nil) }

    func has(_ run: Run) -> Bool { writer.has(BackupFile(run)) }

    func has(_ part: AttachmentPart) -> Bool { writer.has(BackupFile(part)) }

    func store(_ part: AttachmentPart, bytes: Bytes) throws(ControlFailure) {
        // A scratch file needs no sync.
        try files.access {
            try OpenFile(files.folder.path(of: part.file.text), .replace).write(bytes, at: 0)
        }
        try store(BackupFile(part))
    }

    func store(_ file: BackupFile) throws(ControlFailure) {
        try bucket.address.access {
            let isUploading = try writer.send(file, at: files.folder.path(of: file.name.text))
            if !isUploading { try files.folder.remove(file.name.text) }
        }
    }

    func complete(_ manifest: BackupManifest) throws(ControlFailure) {
        for state in manifest.states { try store(state) }
        try bucket.finishUploads()
        // Fail if a lifecycle rule has archived files that this backup shares with earlier ones.
        try bucket.probe(writer.oldestReusedKeys(of: manifest))
        // The lease is the nodes' confirmation that no other backup has begun. From here on, each
        // step checks the lease itself, and cleans up if another backup has begun.
        bucket.lease?.endsWhenSuperseded = false
        let name = try bucket.address.access {
            try writer.publish(manifest, standing: standing)
        }
        key = writer.series.key(ofManifest: name)
        guard let keptCount else { return }
        do throws(ControlFailure) {
            try bucket.address.access {
                try pruning.prune(writer, keeping: keptCount, standing: standing)
            }
        } catch {
            pruningFailure = .bad(
                "the backup \(bucket.address)/\(key) is complete, but older ones were not pruned"
                    + " completely: \(error.message)")
        }
    }

    private func standing() throws -> BackupStanding { try bucket.lease?.renew() ?? .unknown }

    var warnings: [String] {
        let expiry = bucket.expiry.map {
            "a rule of the bucket deletes its objects (\(Table.printable($0))). The newest backup"
                + " needs the oldest files, so remove that rule"
        }
        let newSeries = writer.reasonForNewSeries.map {
            "this backup begins a new series, because \($0). The other series keep their backups,"
                + " and so the texts that users erase, until you delete them"
        }
        return [expiry, newSeries].compactMap(\.self)
    }

    /// Adds the lines (`facts`) and the JSON members that only a backup into a bucket has.
    func describe(in summary: inout BackupSummary) {
        let (address, sent) = (bucket.address, writer.sent)
        let bytes = sent.map(\.bytes).reduce(0, +)
        let others = writer.otherSeries.filter { !$0.backups.isEmpty }.map {
            "\(address)/\($0.name)"
        }
        let (backups, files) = (pruning.deletedBackupsCount, pruning.deletedFilesCount)
        let deleted =
            Quantity.counted(backups, "backup", "backups") + ", "
            + Quantity.counted(files, "file", "files")
        summary.facts += [
            ("address", "\(address)/\(key)"),
            ("sent files", "\(sent.count), \(Quantity.bytes(UInt64(bytes)))"),
            ("deleted", deleted),
        ]
        summary.facts += others.map { ("other series", "\($0), which --keep leaves alone") }
        summary.members += [
            ("address", .text("\(address)/\(key)")),
            ("series", .text("\(address)/\(writer.series.name)")),
            ("new_series", .bool(writer.previous == nil)),
            ("sent_files", .integer(Int64(sent.count))), ("sent_bytes", .integer(Int64(bytes))),
            ("deleted_backups", .integer(Int64(backups))),
            ("deleted_files", .integer(Int64(files))),
            ("other_series", .array(others.map { .text($0) })),
        ]
    }
}
