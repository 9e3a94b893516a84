public import Base
public import HistoryStorage
public import LogStorage

/// A file of a backup, with the size that it must have: the snapshot of a replica group's state, a
/// history file (run) or an attachment part.
public struct BackupFile: Hashable, Sendable {
    public let name: FileName
    public let bytes: Int

    public init(_ name: FileName, bytes: Int) {
        self.name = name
        self.bytes = bytes
    }

    public init(_ run: Run) { self.init(run.name.file, bytes: run.bytes) }

    public init(_ part: AttachmentPart) { self.init(part.file, bytes: part.range.count) }

    /// Whether this is the name of a history file or an attachment part. Later backups usually need
    /// the same file, whereas each backup takes its own snapshots.
    public static func isHistory(_ name: String) -> Bool {
        FileName(name).map { RunName($0) != nil || AttachmentPart($0) != nil } == true
    }

    /// Whether a manifest can name such a file.
    public static func isValid(_ name: String) -> Bool {
        isHistory(name) || BackupManifest.isStateFile(name)
    }
}

extension BackupManifest.Group {
    public var state: BackupFile { BackupFile(stateFile, bytes: stateBytes) }
}

extension BackupManifest {
    /// All files of the backup except the manifest, each once.
    public var contents: [BackupFile] { statesAndRuns + parts.map(BackupFile.init) }

    /// The states of all groups, including the coordination group.
    public var states: [BackupFile] {
        var states: [BackupFile] = groups.map(\.state)
        if let coordination { states.append(coordination.state) }
        return states
    }

    var statesAndRuns: [BackupFile] { states + runs.map(BackupFile.init) }
}
