import Backup
import Base
import HistoryStorage
import LogStorage
import SystemIO

/// A folder with a backup: the state of each replica group, the history files (runs) and the
/// attachment parts. The manifest lists these files. A file that it does not list is no part of the
/// backup.
struct BackupFolder {
    static let unfinishedSuffix = ".unfinished"

    let folder: Folder
    /// The backup's name in messages: the folder, or the bucket that its files came from.
    let name: String
    /// The hash of the cluster's name, which is needed to check history files.
    private let cluster: UInt64

    init(_ path: String, cluster: String, name: String? = nil) {
        folder = Folder(path)
        self.name = name ?? path
        self.cluster = LogIdentity.hash(ofClusterName: cluster)
    }

    /// The folder, with access to the attachment parts in its subfolders.
    var data: DataFolder { DataFolder(folder) }

    /// Runs `body`, and turns its errors into failures that name the backup or the file.
    func access<Value>(_ body: () throws -> Value) throws(ControlFailure) -> Value {
        do {
            return try body()
        } catch let failure as BackupFailure {
            throw .bad("\(name): \(failure)")
        } catch {
            throw error as? ControlFailure ?? .bad("\(error)")
        }
    }

    /// Nil if no backup into the folder was completed.
    func manifest() throws(ControlFailure) -> BackupManifest? {
        try access {
            guard try folder.contents().contains(BackupManifest.file.text) else { return nil }
            return try BackupManifest(decoding: try folder.read(BackupManifest.file.text))
        }
    }

    /// Refuses a folder with files that belong to no backup, because a backup deletes files in its
    /// folder.
    func expectOnlyOwnFiles() throws(ControlFailure) {
        let names = try access { try folder.contents().filter { $0 != DataFolder.partsName } }
        guard let other = names.first(where: { !Self.isOwn($0) }) else { return }
        throw .bad(
            "\(folder.path) has \"\(other)\", which is no part of a backup: use a"
                + " folder of its own")
    }

    /// Whether a backup can have a file with this name.
    private static func isOwn(_ name: String) -> Bool {
        let finished =
            name.hasSuffix(unfinishedSuffix) ? String(name.dropLast(unfinishedSuffix.count)) : name
        return BackupFile.isValid(finished) || finished == BackupManifest.file.text
            || name.hasPrefix(BackupSeries.reservationPrefix)
    }

    /// What is wrong with a copy of a history file; nil if it is intact.
    func damage(of run: Run, in file: FileName) -> String? {
        do throws(SystemCallFailure) {
            let count = try OpenFile(folder.path(of: file.text), .read).byteCount
            guard count == run.bytes else { return "it has \(count) of \(run.bytes) bytes" }
        } catch {
            return "\(error)"
        }
        return run.damage(ofCopy: file, among: self, cluster: cluster)
    }

    /// Checks and decodes the states of all replica groups, which together are called a cut. The
    /// result tells whether these states fit together.
    func open(_ manifest: BackupManifest) throws(ControlFailure) -> CutCheck {
        try access {
            try expect(manifest.groups.map(\.stateFile))
            var check = CutCheck(of: manifest.layout)
            for group in manifest.groups {
                try check.open(group, state: try folder.read(group.stateFile.text))
            }
            return check
        }
    }

    /// Checks and decodes the state of one replica group. The states of the other groups may be
    /// damaged.
    func open(_ group: BackupManifest.Group, of manifest: BackupManifest) throws(ControlFailure)
        -> CutCheck
    {
        try access {
            try expect([group.stateFile])
            var cut = CutCheck(of: manifest.layout)
            try cut.open(group, state: try folder.read(group.stateFile.text))
            return cut
        }
    }

    /// Checks and decodes the state with the znodes, if the backup has one.
    func checkTree(of manifest: BackupManifest) throws(ControlFailure) {
        guard let group = manifest.coordination else { return }
        try access {
            try expect([group.stateFile])
            try group.checkTree(in: try folder.read(group.stateFile.text))
        }
    }

    /// Throws if one of the files is missing.
    private func expect(_ files: [FileName]) throws {
        let present = Set(try folder.contents())
        guard let file = files.first(where: { !present.contains($0.text) }) else { return }
        throw ControlFailure.bad("\(name): the backup lacks the file \(file)")
    }

    /// Reads every byte of these files, and returns a sentence for each that is missing or damaged.
    ///
    /// - Throws: if a file cannot be opened for another reason, such as its permissions.
    func flaws(of runs: [Run], _ parts: [AttachmentPart]) throws(ControlFailure) -> [FileName:
        String]
    {
        var flaws: [FileName: String] = [:]
        for run in runs {
            guard let what = damage(of: run, in: run.name.file) else { continue }
            flaws[run.name.file] = try describe(run.name.file, damage: what)
        }
        for part in parts where part.read(from: self) == nil {
            flaws[part.file] = try describe(part.file, damage: "its hash is wrong")
        }
        return flaws
    }

    private func describe(_ file: FileName, damage: String) throws(ControlFailure) -> String {
        do throws(SystemCallFailure) {
            _ = try OpenFile(data.path(of: file.text), .read)
            return "\(name): \(BackupFailure.damaged(file, what: damage))"
        } catch {
            guard error.isMissing else { throw .bad("\(error)") }
            return "\(name): the backup lacks the file \(file)"
        }
    }

    /// Removes what an interrupted backup has left, except its complete history files and
    /// attachment parts, which need not be copied again.
    func removeLeftovers(beside manifest: BackupManifest?) throws(ControlFailure) {
        try remove(beside: manifest) { !BackupFile.isHistory($0) }
    }

    /// Writes the manifest, which completes the backup. Then removes the files that only the
    /// previous backup needed.
    func complete(_ manifest: BackupManifest) throws(ControlFailure) {
        try access {
            try data.synchronize()
            try folder.replace(BackupManifest.file.text, by: manifest.encoded())
        }
        try remove(beside: manifest) { _ in true }
    }

    /// Removes each file that has the name of a backup's file, is not listed in `manifest`, and for
    /// which `isUseless` is true.
    private func remove(
        beside manifest: BackupManifest?, where isUseless: (String) -> Bool
    ) throws(ControlFailure) {
        let kept = Set(((manifest?.files ?? []) + [BackupManifest.file]).map(\.text))
        for name in try access({ try data.names() })
        where Self.isOwn(name) && !kept.contains(name) && isUseless(name) {
            _ = try access { try data.remove(name) }
        }
    }
}

extension BackupFolder: RunFiles {
    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        do throws(SystemCallFailure) {
            return try OpenFile(data.path(of: file.text), .read).read(range)
        } catch {
            throw UnreadableFile("\(error)")
        }
    }
}

extension DataFolder {
    func synchronize() throws(SystemCallFailure) {
        for folder in subfolders + [top] { try folder.synchronize() }
    }
}

extension Folder {
    /// The names in the folder, without the lock file and `lost+found`; empty if the folder does
    /// not exist.
    func contents() throws(SystemCallFailure) -> [String] {
        do throws(SystemCallFailure) {
            return try names().filter { $0 != FolderLock.name && $0 != "lost+found" }
        } catch {
            guard error.isMissing else { throw error }
            return []
        }
    }
}

/// Creates a folder, and keeps nodes and other commands out of it.
///
/// A class, because it owns a file and is stored in an array with others.
final class FolderLock {
    static let name = "lock"

    private let file: LockFile

    private init(_ file: consuming LockFile) { self.file = file }

    static func take(_ folder: Folder) throws(ControlFailure) -> FolderLock {
        do throws(SystemCallFailure) {
            try folder.create()
            if let file = try LockFile.take(folder.path(of: name)) { return FolderLock(file) }
        } catch {
            throw .bad("\(error)")
        }
        throw .bad("another process uses \(folder.path)")
    }
}
