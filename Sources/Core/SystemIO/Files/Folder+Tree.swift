import Glibc

/// Operations on whole directory trees, for programs that use temporary directories.
extension Folder {
    /// Creates a directory for temporary files that only this user can access.
    ///
    /// - Parameter prefix: the start of its name; the rest is random.
    public static func temporary(prefix: String) throws(SystemCallFailure) -> Folder {
        let place = getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
        var template = Array("\(place)/\(prefix).XXXXXX".utf8CString)
        guard mkdtemp(&template) != nil else { throw .last("mkdtemp", place) }
        let path = template.prefix { $0 != 0 }.map(UInt8.init(bitPattern:))
        return Folder(String(decoding: path, as: UTF8.self))
    }

    /// The directory of this process's executable.
    public static func ofThisProgram() throws(SystemCallFailure) -> Folder {
        var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
        let link = "/proc/self/exe"
        let count = readlink(link, &buffer, buffer.count)
        guard count > 0 else { throw .last("readlink", link) }
        let path = buffer[..<count].map(UInt8.init(bitPattern:))
        return Folder(String(decoding: path, as: UTF8.self)).parent
    }

    /// Removes the directory with everything in it. Symbolic links are removed, not followed.
    public func removeTree() throws(SystemCallFailure) {
        for name in try names() {
            if unlink(path(of: name)) == 0 { continue }
            guard errno == EISDIR || errno == EPERM else { throw .last("unlink", path(of: name)) }
            try Folder(path(of: name)).removeTree()
        }
        guard rmdir(path) == 0 else { throw .last("rmdir", path) }
    }
}
