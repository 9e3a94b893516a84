import Settings
import SystemIO

/// Empty files that reserve inodes for the write-ahead log. Each start of the node needs a new
/// segment, also when another program has taken all free inodes of the disk.
struct InodeReserve {
    static let names = (1...LogStorageSettings.reservedInodes).map { "inode-\($0)" }

    let folder: Folder

    /// Creates the missing files, as far as the disk has inodes.
    func fill() throws(SystemCallFailure) {
        for name in Self.names {
            do throws(SystemCallFailure) {
                _ = try OpenFile(folder.path(of: name), .replace)
            } catch {
                guard error.isOutOfSpace else { throw error }
                return
            }
        }
    }

    /// Creates an empty file. If the disk refuses, a file of the reserve gets the name instead.
    /// Removing that file first would let another program take its inode.
    func create(_ name: String) throws(SystemCallFailure) -> OpenFile {
        do throws(SystemCallFailure) {
            return try OpenFile(folder.path(of: name), .replace)
        } catch {
            guard error.isOutOfSpace,
                let reserved = try folder.names().first(where: { Self.names.contains($0) })
            else { throw error }
            try folder.rename(reserved, to: name)
            return try OpenFile(folder.path(of: name), .replace)
        }
    }
}
