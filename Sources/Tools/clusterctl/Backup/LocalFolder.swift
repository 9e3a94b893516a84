import Backup
import Base
import HistoryStorage
import LogStorage
import SystemIO

/// A folder of this machine, as the module `Backup` uses it.
final class LocalFolder: BackupDisk {
    private var data: DataFolder
    private var heldLock: FolderLock?

    init(_ path: String) { data = DataFolder(Folder(path)) }

    var path: String { data.top.path }
    var partsName: String { DataFolder.partsName }

    func contents() throws -> [String] { try data.top.contents() }

    func names() throws -> [String] { try data.names() }

    func byteCount(of name: String) throws -> Int? {
        do throws(SystemCallFailure) {
            return try OpenFile(data.path(of: name), .read).byteCount
        } catch {
            guard error.isMissing else { throw error }
            return nil
        }
    }

    func read(_ name: String) throws -> Bytes { try data.folder(of: name).read(name) }

    func read(_ file: FileName, _ range: Range<Int>) throws(UnreadableFile) -> Bytes {
        do throws(SystemCallFailure) {
            return try OpenFile(data.path(of: file.text), .read).read(range)
        } catch {
            throw UnreadableFile("\(error)")
        }
    }

    func lock() throws { heldLock = try FolderLock.take(data.top) }

    func use(_ format: ClusterFormat) { data.layout = DataFolder.Layout(format) }

    func write(_ name: String, nextPiece: () throws -> Bytes?) throws {
        let file = try OpenFile(try data.createFolder(for: name).path(of: name), .replace)
        var offset = 0
        while let piece = try nextPiece() {
            try file.write(piece, at: offset)
            offset += piece.count
        }
        try file.synchronize()
    }

    func replace(_ name: String, by bytes: Bytes) throws {
        try data.createFolder(for: name).replace(name, by: bytes)
    }

    func rename(_ name: String, to other: String) throws { _ = try data.rename(name, to: other) }

    func remove(_ name: String) throws { try data.remove(name) }

    func synchronize() throws {
        for folder in data.subfolders + [data.top] { try folder.synchronize() }
    }
}

extension BackupFolder {
    init(_ path: String, cluster: String, name: String? = nil) {
        self.init(LocalFolder(path), cluster: cluster, name: name)
    }

    var folder: Folder { Folder(disk.path) }

    /// Runs `body`, and turns its errors into failures that name the backup or the file.
    func access<Value>(_ body: () throws -> Value) throws(ControlFailure) -> Value {
        do {
            return try body()
        } catch let failure as BackupFailure {
            throw .bad("\(name): \(failure)")
        } catch {
            throw ControlFailure(ofBackup: error)
        }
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
