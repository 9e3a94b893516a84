import Glibc

/// Locks a file against other processes until the value is released or the process ends.
public struct LockFile: ~Copyable {
    private let file: OpenFile

    /// - Returns: nil if another process holds the lock.
    public static func take(_ path: String) throws(SystemCallFailure) -> LockFile? {
        let file = try OpenFile(path, .replace)
        if retrying({ flock(file.descriptor, LOCK_EX | LOCK_NB) }) == 0 {
            return LockFile(file: file)
        }
        if errno == EWOULDBLOCK { return nil }
        throw .last("flock", path)
    }

    /// Whether another process holds the lock. Unlike `take`, it creates and changes no file.
    public static func isHeld(_ path: String) throws(SystemCallFailure) -> Bool {
        let file = try OpenFile(path, .read)
        // Closing the file releases this lock.
        if retrying({ flock(file.descriptor, LOCK_SH | LOCK_NB) }) == 0 { return false }
        if errno == EWOULDBLOCK { return true }
        throw .last("flock", path)
    }

    private init(file: consuming OpenFile) { self.file = file }

    // A child that another thread is starting has a copy of the descriptor, and would keep the
    // lock until it runs its program.
    deinit { flock(file.descriptor, LOCK_UN) }
}
