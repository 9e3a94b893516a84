import Configuration
import Glibc
import SystemIO

/// The data directory of a node on this machine. The node may remove a file at any time.
extension NodeConfiguration {
    private var folder: DataFolder { DataFolder(Folder(dataDirectory)) }

    /// The names of the node's files; empty if there is no directory.
    func files() throws(BenchFailure) -> [String] {
        do throws(SystemCallFailure) {
            return try folder.names()
        } catch {
            guard error.isMissing else { throw .usage(error.description) }
            return []
        }
    }

    /// Deletes all files, but not the directory itself, which may be a mount point.
    func wipe() throws(BenchFailure) {
        for name in try files() {
            do throws(SystemCallFailure) {
                _ = try folder.remove(name)
            } catch {
                throw .usage(error.description)
            }
        }
    }

    /// The file's size in bytes; 0 for a file that is gone.
    func size(of name: String) throws(BenchFailure) -> Int {
        var status = stat()
        if stat(folder.path(of: name), &status) == 0 { return Int(status.st_size) }
        try expectRemoved("stat", name)
        return 0
    }

    /// The size of the write-ahead log with its spare segments, and that of all other files.
    func sizes() throws(BenchFailure) -> (logBytes: Int, otherBytes: Int) {
        var sizes = (logBytes: 0, otherBytes: 0)
        for name in try files() {
            if name.hasPrefix("wal-") || name.hasPrefix("spare-") {
                sizes.logBytes += try size(of: name)
            } else {
                sizes.otherBytes += try size(of: name)
            }
        }
        return sizes
    }

    /// Evicts the history files from the kernel's page cache.
    func dropRunsFromCache() throws(BenchFailure) {
        for name in try files() where name.hasPrefix("history-") {
            let descriptor = open(folder.path(of: name), O_RDONLY | O_CLOEXEC)
            guard descriptor >= 0 else {
                try expectRemoved("open", name)
                continue
            }
            defer { close(descriptor) }
            let code = posix_fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED)
            guard code == 0 else {
                throw .usage("\(SystemCallFailure("posix_fadvise", code: code, subject: name))")
            }
        }
    }

    /// Throws unless the last system call has failed because the file is gone.
    private func expectRemoved(_ call: String, _ name: String) throws(BenchFailure) {
        let code = errno
        guard code != ENOENT else { return }
        throw .usage("\(SystemCallFailure(call, code: code, subject: folder.path(of: name)))")
    }
}
