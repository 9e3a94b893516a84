import Glibc

/// A value that changes when a file is written or replaced, even if the path is a symbolic link.
public struct FileVersion: Hashable, Sendable {
    /// The inode, the size and the time of the last change.
    private let numbers: [Int]

    /// Nil if the file is missing or out of reach.
    public init?(of path: String) {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        numbers = [
            Int(truncatingIfNeeded: status.st_ino), status.st_size, status.st_ctim.tv_sec,
            status.st_ctim.tv_nsec,
        ]
    }
}
