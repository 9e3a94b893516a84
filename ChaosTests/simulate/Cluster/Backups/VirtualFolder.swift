import Backup
import Base
import HistoryStorage
import LogStorage

/// A folder on the operator's machine, for the real code of `backup` and `restore`. Each call is
/// made of the disk's single writes, so that the command can be stopped between any two.
///
/// It has no locks and no subfolders, and repeats the five steps of `Folder.replace`.
/// `VirtualSeries` stands in for `BucketTarget`, which connects a backup to the S3 client.
/// `Tests/Nodes` runs those, and the upload of `group recover`.
final class VirtualFolder: BackupDisk {
    /// What a write throws when the command's process or its disk fails.
    struct Interruption: Error {}

    var disk: VirtualDisk
    let path: String
    /// Called after each write, with the disk as it then is. It may throw `Interruption`.
    var afterWrite: (StorageDirective, VirtualDisk) throws -> Void = { _, _ in }

    var partsName: String { "attachments" }

    init(_ path: String, _ disk: VirtualDisk = VirtualDisk()) {
        (self.path, self.disk) = (path, disk)
    }

    func contents() -> [String] { names() }

    func names() -> [String] { disk.fileNames().map(\.text) }

    func byteCount(of name: String) -> Int? {
        disk.has(file(name)) ? disk.byteCount(of: file(name)) : nil
    }

    func read(_ name: String) throws -> Bytes {
        try disk.read(file(name), 0..<disk.byteCount(of: file(name)))
    }

    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        try disk.read(file, range)
    }

    /// Only one command runs at a time.
    func lock() {}

    /// A virtual disk has no subfolders.
    func use(_ format: ClusterFormat) {}

    func write(_ name: String, nextPiece: () throws -> Bytes?) throws {
        try perform(.create(file(name), zeroFilledBytes: 0))
        var offset = 0
        while let piece = try nextPiece() {
            try perform(.write(file(name), offset: offset, piece))
            offset += piece.count
        }
        try perform(.synchronize(file(name)))
    }

    /// The steps of `Folder.replace`.
    func replace(_ name: String, by bytes: Bytes) throws {
        let unfinished: String = name + ".unfinished"
        var rest: Bytes? = bytes
        try remove(unfinished)
        try write(unfinished) { rest.take() }
        try rename(unfinished, to: name)
        try synchronize()
    }

    func rename(_ name: String, to other: String) throws {
        try perform(.rename(file(name), to: file(other)))
    }

    func remove(_ name: String) throws {
        if disk.has(file(name)) { try perform(.remove(file(name))) }
    }

    func synchronize() throws { try perform(.synchronizeDirectory) }

    private func perform(_ directive: StorageDirective) throws {
        guard disk.perform(directive) else { throw UnreadableFile("no such file") }
        try afterWrite(directive, disk)
    }

    private func file(_ name: String) -> FileName {
        guard let file = FileName(name) else { unreachable("\(name) is no file name") }
        return file
    }
}

extension VirtualDisk {
    mutating func save(_ bytes: Bytes, as name: FileName) {
        perform(.create(name, zeroFilledBytes: 0))
        perform(.write(name, offset: 0, bytes))
        perform(.synchronize(name))
        perform(.synchronizeDirectory)
    }
}
