import Base
import HistoryStorage

/// The files of one folder: that of a backup, or a data directory that a restore writes. Files are
/// known by their names alone, also attachment parts in subfolders.
///
/// A change of a name may be lost in a power cut until `synchronize` or `replace` has returned.
public protocol BackupDisk: RunFiles {
    var path: String { get }
    /// The name of the subfolder for attachment parts.
    var partsName: String { get }

    /// The names at the top level, without the lock; empty if the folder does not exist.
    func contents() throws -> [String]
    /// The names of all files, including the attachment parts in subfolders.
    func names() throws -> [String]
    /// Nil if the file is missing. Throws if it cannot be opened for another reason.
    func byteCount(of name: String) throws -> Int?
    func read(_ name: String) throws -> Bytes

    /// Creates the folder, and keeps other processes out while this value exists.
    func lock() throws
    /// Puts new attachment parts where the release of this format looks for them.
    func use(_ format: ClusterFormat)
    /// Creates or empties a file, appends pieces until there is none, and syncs its bytes.
    func write(_ name: String, nextPiece: () throws -> Bytes?) throws
    /// Replaces a file atomically and durably.
    func replace(_ name: String, by bytes: Bytes) throws
    func rename(_ name: String, to other: String) throws
    func remove(_ name: String) throws
    /// Makes all names durable.
    func synchronize() throws
}
