import Base
import HistoryStorage

/// Where a backup goes: a folder or a bucket.
///
/// A backup first captures the state of each replica group: the leader keeps that state until the
/// backup has copied it. Then the history files (runs) and attachment parts follow. The manifest,
/// which lists all files, is written last.
public protocol BackupTarget {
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
    func choosePrevious(for cut: CutCheck) throws
    /// Continues the uploads to a bucket that are under way.
    func advance() throws
    /// Removes the states and unfinished files of captures that did not become a backup.
    func removeLeftovers() throws
    /// Whether the target has the file intact.
    func has(_ run: Run) -> Bool
    func has(_ part: AttachmentPart) -> Bool
    /// Stores an attachment part whose bytes the caller has checked.
    func store(_ part: AttachmentPart, bytes: Bytes) throws
    /// Stores a file that the caller has put into `files` and has checked.
    func store(_ file: BackupFile) throws
    /// Completes the backup by writing its manifest. Its states are in `files`.
    func complete(_ manifest: BackupManifest) throws
}

/// A folder with one backup, which the next one replaces.
public struct FolderTarget: BackupTarget {
    public let files: BackupFolder
    public let previous: BackupManifest?

    public var replaced: BackupManifest? { previous }
    public var noun: String { "folder" }

    public init(_ disk: any BackupDisk, cluster: String) throws {
        let files = BackupFolder(disk, cluster: cluster)
        try files.expectOnlyOwnFiles()
        try disk.lock()
        let previous = try files.manifest()
        try files.access { try previous?.expect(cluster: cluster) }
        (self.files, self.previous) = (files, previous)
    }

    /// A folder needs no lease, because its lock keeps other backups out.
    public func begin(under lease: BackupLease) {}

    public func choosePrevious(for cut: CutCheck) { files.disk.use(cut.format) }

    public func advance() {}

    public func removeLeftovers() throws { try files.removeLeftovers(beside: previous) }

    public func has(_ run: Run) -> Bool { files.damage(of: run, in: run.name.file) == nil }

    public func has(_ part: AttachmentPart) -> Bool { part.read(from: files.disk) != nil }

    public func store(_ part: AttachmentPart, bytes: Bytes) throws {
        try files.disk.replace(part.name, by: bytes)
    }

    /// The file is in its place already.
    public func store(_ file: BackupFile) {}

    public func complete(_ manifest: BackupManifest) throws {
        try files.complete(manifest)
    }
}
