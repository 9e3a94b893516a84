import Base
import HistoryStorage
import LogStorage

/// A folder with a backup: the state of each replica group, the history files (runs) and the
/// attachment parts. The manifest lists these files. A file that it does not list is no part of the
/// backup.
public struct BackupFolder {
    static let unfinishedSuffix = ".unfinished"

    public let disk: any BackupDisk
    /// The backup's name in messages: the folder, or the bucket that its files came from.
    public let name: String
    /// The hash of the cluster's name, which is needed to check history files.
    private let cluster: UInt64

    public init(_ disk: any BackupDisk, cluster: String, name: String? = nil) {
        self.disk = disk
        self.name = name ?? disk.path
        self.cluster = LogIdentity.hash(ofClusterName: cluster)
    }

    /// Runs `body`, and adds the backup's name to a `BackupFailure`.
    func access<Value>(_ body: () throws -> Value) throws -> Value {
        do {
            return try body()
        } catch let failure as BackupFailure {
            throw TransferFailure("\(name): \(failure)")
        }
    }

    /// Nil if no backup into the folder was completed.
    public func manifest() throws -> BackupManifest? {
        try access {
            guard try disk.contents().contains(BackupManifest.file.text) else { return nil }
            return try BackupManifest(decoding: try disk.read(BackupManifest.file.text))
        }
    }

    /// Refuses a folder with files that belong to no backup, because a backup deletes files in its
    /// folder.
    func expectOnlyOwnFiles() throws {
        let names = try disk.contents().filter { $0 != disk.partsName }
        guard let other = names.first(where: { !Self.isOwn($0) }) else { return }
        throw TransferFailure(
            "\(disk.path) has \"\(other)\", which is no part of a backup: use a"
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
        do {
            guard let count = try disk.byteCount(of: file.text) else { return "it is missing" }
            guard count == run.bytes else { return "it has \(count) of \(run.bytes) bytes" }
        } catch {
            return "\(error)"
        }
        return run.damage(ofCopy: file, among: disk, cluster: cluster)
    }

    /// Checks and decodes the states of all replica groups, which together are called a cut. The
    /// result tells whether these states fit together.
    public func open(_ manifest: BackupManifest) throws -> CutCheck {
        try access {
            try expect(manifest.groups.map(\.stateFile))
            var check = CutCheck(of: manifest.layout)
            for group in manifest.groups {
                try check.open(group, state: try disk.read(group.stateFile.text))
            }
            return check
        }
    }

    /// Checks and decodes the state of one replica group. The states of the other groups may be
    /// damaged.
    public func open(_ group: BackupManifest.Group, of manifest: BackupManifest) throws
        -> CutCheck
    {
        try access {
            try expect([group.stateFile])
            var cut = CutCheck(of: manifest.layout)
            try cut.open(group, state: try disk.read(group.stateFile.text))
            return cut
        }
    }

    /// Checks and decodes the state with the znodes, if the backup has one.
    public func checkTree(of manifest: BackupManifest) throws {
        guard let group = manifest.coordination else { return }
        try access {
            try expect([group.stateFile])
            try group.checkTree(in: try disk.read(group.stateFile.text))
        }
    }

    /// Throws if one of the files is missing.
    private func expect(_ files: [FileName]) throws {
        let present = Set(try disk.contents())
        guard let file = files.first(where: { !present.contains($0.text) }) else { return }
        throw TransferFailure("\(name): the backup lacks the file \(file)")
    }

    /// Reads every byte of these files, and returns a sentence for each that is missing or damaged.
    ///
    /// - Throws: if a file cannot be opened for another reason, such as its permissions.
    public func flaws(of runs: [Run], _ parts: [AttachmentPart]) throws -> [FileName:
        String]
    {
        var flaws: [FileName: String] = [:]
        for run in runs {
            guard let what = damage(of: run, in: run.name.file) else { continue }
            flaws[run.name.file] = try describe(run.name.file, damage: what)
        }
        for part in parts where part.read(from: disk) == nil {
            flaws[part.file] = try describe(part.file, damage: "its hash is wrong")
        }
        return flaws
    }

    private func describe(_ file: FileName, damage: String) throws -> String {
        guard try disk.byteCount(of: file.text) != nil else {
            return "\(name): the backup lacks the file \(file)"
        }
        return "\(name): \(BackupFailure.damaged(file, what: damage))"
    }

    /// Removes what an interrupted backup has left, except its complete history files and
    /// attachment parts, which need not be copied again.
    public func removeLeftovers(beside manifest: BackupManifest?) throws {
        // A backup may have been killed before it synced its manifest. A power cut would then bring
        // the older manifest back, whose states look like leftovers now.
        try disk.synchronize()
        try remove(beside: manifest) { !BackupFile.isHistory($0) }
    }

    /// Writes the manifest, which completes the backup. Then removes the files that only the
    /// previous backup needed.
    func complete(_ manifest: BackupManifest) throws {
        try access {
            try disk.synchronize()
            try disk.replace(BackupManifest.file.text, by: manifest.encoded())
        }
        try remove(beside: manifest) { _ in true }
    }

    /// Removes each file that has the name of a backup's file, is not listed in `manifest`, and for
    /// which `isUseless` is true.
    private func remove(
        beside manifest: BackupManifest?, where isUseless: (String) -> Bool
    ) throws {
        let kept = Set(((manifest?.files ?? []) + [BackupManifest.file]).map(\.text))
        for name in try disk.names()
        where Self.isOwn(name) && !kept.contains(name) && isUseless(name) {
            try disk.remove(name)
        }
    }
}
