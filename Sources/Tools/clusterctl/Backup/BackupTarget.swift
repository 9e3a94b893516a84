import Backup
import Base
import HistoryStorage
import SystemIO

/// Where a backup goes: a folder or a bucket.
///
/// A backup first captures the state of each replica group: the leader keeps that state until the
/// backup has copied it. Then the history files (runs) and attachment parts follow. The manifest,
/// which lists all files, is written last.
protocol BackupTarget {
    /// The folder into which files are fetched, and in which they are checked.
    var files: BackupFolder { get }
    /// The backup that the new one continues, and whose files it can use.
    var previous: BackupManifest? { get }
    /// The backup that the new one will replace; nil in a bucket, which keeps many backups. The new
    /// backup is refused unless the cluster's data continues the data in the replaced one.
    var replaced: BackupManifest? { get }
    /// The word for the target in messages: "folder" or "bucket".
    var noun: String { get }

    /// Called when the groups have been captured. `lease` is the backup's right to change a bucket.
    /// It lasts while the nodes confirm that no newer backup has begun.
    func begin(under lease: BackupLease)
    /// Called when `cut` has checked the states of all groups. A bucket can have several series,
    /// which are folders of backups that continue each other. The target now selects the series
    /// that these states continue.
    func choosePrevious(for cut: CutCheck) throws(ControlFailure)
    /// Continues the uploads to a bucket that are under way.
    func advance() throws(ControlFailure)
    /// Removes the states and unfinished files of captures that did not become a backup.
    func removeLeftovers() throws(ControlFailure)
    /// Whether the target has the file intact.
    func has(_ run: Run) -> Bool
    func has(_ part: AttachmentPart) -> Bool
    /// Stores an attachment part whose bytes the caller has checked.
    func store(_ part: AttachmentPart, bytes: Bytes) throws(ControlFailure)
    /// Stores a file that the caller has put into `files` and has checked.
    func store(_ file: BackupFile) throws(ControlFailure)
    /// Completes the backup by writing its manifest. Its states are in `files`.
    func complete(_ manifest: BackupManifest) throws(ControlFailure)
}

/// A folder with one backup, which the next one replaces.
final class FolderTarget: BackupTarget {
    let files: BackupFolder
    let previous: BackupManifest?
    private let lock: FolderLock
    /// Whether attachment parts go into subfolders. That follows the cluster format, so that the
    /// cluster's release can read and continue the backup.
    private var layout = DataFolder.Layout.flat

    var replaced: BackupManifest? { previous }
    var noun: String { "folder" }

    init(_ path: String, cluster: String) throws(ControlFailure) {
        let files = BackupFolder(path, cluster: cluster)
        try files.expectOnlyOwnFiles()
        lock = try FolderLock.take(files.folder)
        let previous = try files.manifest()
        try files.access { try previous?.expect(cluster: cluster) }
        (self.files, self.previous) = (files, previous)
    }

    /// A folder needs no lease, because its lock keeps other backups out.
    func begin(under lease: BackupLease) {}

    func choosePrevious(for cut: CutCheck) { layout = DataFolder.Layout(cut.format) }

    func advance() {}

    func removeLeftovers() throws(ControlFailure) { try files.removeLeftovers(beside: previous) }

    func has(_ run: Run) -> Bool { files.damage(of: run, in: run.name.file) == nil }

    func has(_ part: AttachmentPart) -> Bool { part.read(from: files) != nil }

    func store(_ part: AttachmentPart, bytes: Bytes) throws(ControlFailure) {
        let data = DataFolder(files.folder, layout: layout)
        try files.access { try data.createFolder(for: part.name).replace(part.name, by: bytes) }
    }

    /// The file is in its place already.
    func store(_ file: BackupFile) {}

    func complete(_ manifest: BackupManifest) throws(ControlFailure) {
        try files.complete(manifest)
    }
}
