public import Base
import Glibc

/// A directory, identified by its path.
public struct Folder: Hashable, Sendable {
    public let path: String

    public init(_ path: String) { self.path = path }

    /// The path of `name` in this directory.
    public func path(of name: String) -> String { "\(path)/\(name)" }

    /// Creates the directory and its missing parents, and syncs them.
    public func create(permissions: UInt32 = 0o700) throws(SystemCallFailure) {
        if mkdir(path, permissions) == 0 {
            try parent.synchronize()
            return
        }
        switch errno {
        case EEXIST: return
        case ENOENT where parent != self:
            try parent.create(permissions: permissions)
            guard mkdir(path, permissions) == 0 || errno == EEXIST else {
                throw .last("mkdir", path)
            }
            try parent.synchronize()
        default: throw .last("mkdir", path)
        }
    }

    /// False only if the path certainly leads to no directory. Other errors show when it is used.
    public var exists: Bool {
        access(path + "/", F_OK) == 0 || (errno != ENOENT && errno != ENOTDIR)
    }

    /// The parent directory.
    public var parent: Folder {
        var end = path.utf8.count
        let bytes = Array(path.utf8)
        while end > 1, bytes[end - 1] == UInt8(ascii: "/") { end -= 1 }
        guard let slash = bytes[..<end].lastIndex(of: UInt8(ascii: "/")) else { return Folder(".") }
        return Folder(slash == 0 ? "/" : String(decoding: bytes[..<slash], as: UTF8.self))
    }

    /// The names in it, ordered by their bytes, without `.` and `..`.
    public func names() throws(SystemCallFailure) -> [String] {
        guard let stream = opendir(path) else { throw .last("opendir", path) }
        defer { closedir(stream) }
        var names: [String] = []
        while true {
            errno = 0
            guard let entry = readdir(stream) else {
                if errno != 0 { throw .last("readdir", path) }
                break
            }
            let name = withUnsafePointer(to: &entry.pointee.d_name) { pointer in
                pointer.withMemoryRebound(to: CChar.self, capacity: 256) { String(cString: $0) }
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }

    /// Syncs the directory, which makes created, renamed and removed names durable.
    public func synchronize() throws(SystemCallFailure) {
        let opened = retrying { open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) }
        guard opened >= 0 else { throw .last("open", path) }
        defer { close(opened) }
        guard retrying({ fsync(opened) }) == 0 else { throw .last("fsync", path) }
    }

    /// Renames a file. An existing file `other` is replaced.
    public func rename(_ name: String, to other: String) throws(SystemCallFailure) {
        guard Glibc.rename(path(of: name), path(of: other)) == 0 else {
            throw .last("rename", path(of: name))
        }
    }

    /// - Returns: whether the file existed.
    @discardableResult
    public func remove(_ name: String) throws(SystemCallFailure) -> Bool {
        if unlink(path(of: name)) == 0 { return true }
        if errno == ENOENT { return false }
        throw .last("unlink", path(of: name))
    }

    /// Reads a whole file.
    public func read(_ name: String) throws(SystemCallFailure) -> Bytes {
        let file = try OpenFile(path(of: name), .read)
        return try file.readAll()
    }

    /// Replaces a file atomically and syncs it. Only its owner can read it.
    public func replace(_ name: String, by bytes: Bytes) throws(SystemCallFailure) {
        let unfinished = "\(name).unfinished"
        // Create a new file, so that it has its own permissions.
        try remove(unfinished)
        let file = try OpenFile(path(of: unfinished), .replace, permissions: 0o600)
        try file.write(bytes, at: 0)
        try file.synchronize()
        try rename(unfinished, to: name)
        try synchronize()
    }

    /// The free and the total space of the directory's disk. Free is what this process can still
    /// use. A file system without a limit on files reports 0 as `totalInodes`.
    public func space() throws(SystemCallFailure) -> (
        freeBytes: Int, totalBytes: Int, freeInodes: Int, totalInodes: Int
    ) {
        var status = statvfs()
        guard statvfs(path, &status) == 0 else { throw .last("statvfs", path) }
        // Network file systems report the largest number for what they do not know, so clamp the
        // counts to avoid an overflow.
        let block = max(1, Int(clamping: status.f_frsize))
        let blocksMaximum = Int.max / 2 / block
        return (
            min(Int(clamping: status.f_bavail), blocksMaximum) * block,
            min(Int(clamping: status.f_blocks), blocksMaximum) * block,
            Int(clamping: status.f_favail), Int(clamping: status.f_files)
        )
    }
}
