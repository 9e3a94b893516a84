import Backup
import Base
import HistoryStorage
import LogStorage
import SystemIO

/// A complete backup that a command reads. It need not be of the configured cluster.
///
/// The files of a backup in a bucket are downloaded into a scratch folder, which is removed when
/// this value is released.
///
/// A series is a folder in a bucket whose backups continue each other and share their files. A
/// cluster that was restored, or that began empty, begins a new series.
struct StoredBackup {
    private struct Remote {
        let bucket: Bucket
        let series: BackupSeries
        let scratch: ScratchFolder
    }

    let manifest: BackupManifest
    /// The folder that has the backup's files once `fetch` has returned.
    let files: BackupFolder
    private let remote: Remote?

    /// - Parameter place: a local folder, or an address in a bucket. The address names a prefix
    ///   with only one series, a series, or one backup's manifest. The first two mean their newest
    ///   backup.
    init(at place: String, _ options: BucketOptions) throws(ControlFailure) {
        guard var address = try BucketAddress(place) else {
            // The cluster's name is only needed to check history files. It is in the manifest, so
            // read that first without a name.
            guard let manifest = try translating(BackupFolder(place, cluster: "").manifest) else {
                throw .bad(
                    "\(place) has no complete backup: the file \(BackupManifest.file) is missing")
            }
            self.manifest = manifest
            (files, remote) = (BackupFolder(place, cluster: manifest.cluster), nil)
            return
        }
        let choice = address.removeChoice()
        let bucket = try options.bucket(at: address)
        let all = try address.access {
            try choice.map { [try BackupSeries($0.series, in: bucket)] }
                ?? BackupSeries.all(in: bucket).filter { !$0.backups.isEmpty }
        }
        guard all.count <= 1 else { throw try Self.ambiguity(of: all, in: bucket) }
        guard let series = all.last, let backup = choice?.backup ?? series.backups.last,
            let manifest = try address.access({ try series.manifest(of: backup, in: bucket) })
        else {
            throw .bad("\(place) has no complete backup: see \"clusterctl backups \(address)\"")
        }
        let scratch = try options.scratch()
        self.manifest = manifest
        files = BackupFolder(
            scratch.folder.path, cluster: manifest.cluster, name: "\(address)/\(series.name)")
        remote = Remote(bucket: bucket, series: series, scratch: scratch)
    }

    /// The error that asks the operator to name a series. The newest series is no safe guess: it
    /// may be that of a drill, or of a cluster which began empty by mistake. A drill writes exactly
    /// what a real restore writes, so only the operator can tell them apart.
    private static func ambiguity(
        of all: [BackupSeries], in bucket: Bucket
    ) throws(ControlFailure) -> ControlFailure {
        var lines: String = ""
        for series in all {
            let facts: String = try bucket.address.access { try describe(series, in: bucket) }
            lines += "\n  \(bucket.address)/\(series.name)  \(facts)"
        }
        let advice: String =
            "\(bucket.address) has \(all.count) series of backups. Repeat the command with the"
            + " address of the series that the real cluster wrote last, and not a drill's:"
        return .bad(advice + lines)
    }

    /// What tells the series from the others.
    private static func describe(_ series: BackupSeries, in bucket: Bucket) throws -> String {
        let count: String = Quantity.counted(series.backups.count, "backup", "backups")
        guard let newest = series.backups.last else { return count }
        let head: String = "\(count), the newest of \(newest)"
        do {
            guard let manifest = try series.manifest(of: newest, in: bucket) else { return head }
            let size: String = Quantity.bytes(UInt64(clamping: manifest.bytes))
            let facts: String = "\(head), \(size), cluster \(Table.printable(manifest.cluster))"
            guard let time = try series.restoreTime(of: manifest, in: bucket) else { return facts }
            return "\(facts), restored at \(time.iso8601)"
        } catch SeriesFailure.unreadable {
            return "\(head), whose manifest is unreadable"
        }
    }

    /// The bytes of those parts whose copies in the backup are neither missing nor damaged.
    func intactCopies(of parts: [AttachmentPart]) throws(ControlFailure) -> [AttachmentPart: Bytes]
    {
        let keys = parts.compactMap { remote?.series.key(of: $0.file.text) }
        let found = try remote?.bucket.readParts(keys) ?? parts.map { $0.read(from: files.disk) }
        var copies: [AttachmentPart: Bytes] = [:]
        for case (let part, let bytes?) in zip(parts, found) where part.matches(bytes) {
            copies[part] = bytes
        }
        return copies
    }

    /// Brings the files into `files`, and reads every byte. Names those that are missing or damaged
    /// on `console`, and returns them.
    func check(
        _ runs: [Run], _ parts: [AttachmentPart], _ console: inout some Console
    ) throws(ControlFailure) -> Set<FileName> {
        try download(runs.map(BackupFile.init) + parts.map(BackupFile.init))
        let flaws = try translating { try files.flaws(of: runs, parts) }
        for sentence in flaws.values.sorted() { console.writeError(sentence) }
        return Set(flaws.keys)
    }

    /// Brings the files into `files`, unchecked. It does nothing for a backup in a local folder.
    func fetch(_ wanted: [BackupFile]) throws(ControlFailure) {
        guard let missing = try download(wanted).first else { return }
        throw .bad("\(files.name): the backup lacks the file \(missing.name)")
    }

    /// Returns the files that the bucket lacks.
    @discardableResult
    private func download(_ wanted: [BackupFile]) throws(ControlFailure) -> [BackupFile] {
        guard let remote else { return [] }
        // The sizes come from the manifest, so limit them to keep the sum from overflowing.
        let bytes = wanted.reduce(0) { min($0 + min($1.bytes, .max / 2), .max / 2) }
        try remote.scratch.expectSpace(for: bytes)
        let scratch = DataFolder(files.folder, layout: .nested)
        let downloads = try files.access {
            try wanted.map { file in
                let name = file.name.text
                return Bucket.Download(
                    key: remote.series.key(of: name), bytes: file.bytes,
                    path: try scratch.createFolder(for: name).path(of: name))
            }
        }
        let missing = try remote.bucket.download(downloads).map { wanted[$0] }
        try files.access { for file in missing { try scratch.remove(file.name.text) } }
        return missing
    }
}
