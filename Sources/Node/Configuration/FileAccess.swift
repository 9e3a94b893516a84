import Base
import Glibc
import SystemIO

/// The few files that programs read or create before a node runs.
public enum FileAccess {
    /// Why a file cannot be used, as text for people.
    public struct Failure: Error {
        public let message: String

        /// Describes the error of the last system call.
        static func last(_ what: String) -> Failure {
            Failure(message: "\(what): \(String(cString: strerror(errno)))")
        }
    }

    static func currentFolder() -> String {
        guard let buffer = getcwd(nil, 0) else { return "/" }
        defer { free(buffer) }
        return String(cString: buffer)
    }

    /// The user's home directory; nil if neither the environment nor the user's account names one.
    static func homeFolder() -> String? {
        if let home = getenv("HOME"), home.pointee != 0 { return String(cString: home) }
        return getpwuid(geteuid()).map { String(cString: $0.pointee.pw_dir) }
    }

    /// The absolute path without symbolic links; nil if the file cannot be found.
    static func target(of path: String) -> String? {
        guard let buffer = realpath(path, nil) else { return nil }
        defer { free(buffer) }
        return String(cString: buffer)
    }

    /// Reads a file or a pipe of at most `bytesMaximum` bytes.
    public static func read(_ path: String, bytesMaximum: Int) throws(Failure) -> [UInt8] {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .last("cannot be opened") }
        defer { close(descriptor) }

        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 65_536)
        while true {
            let count = Glibc.read(descriptor, &buffer, buffer.count)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else { throw .last("cannot be read") }
            if count == 0 { return bytes }
            bytes.append(contentsOf: buffer[..<count])
            guard bytes.count <= bytesMaximum else {
                throw Failure(message: "is larger than \(bytesMaximum) bytes")
            }
        }
    }

    /// Creates a file that only its owner may read, and syncs it. The file must not exist yet.
    static func createPrivate(_ path: String, _ bytes: [UInt8]) throws(Failure) {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0o600)
        guard descriptor >= 0 else { throw .last("cannot be created") }
        defer { close(descriptor) }

        var offset = 0
        while offset < bytes.count {
            let count = bytes.withUnsafeBytes { buffer in
                write(
                    descriptor, UnsafeRawBufferPointer(rebasing: buffer[offset...]).baseAddress,
                    bytes.count - offset)
            }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { throw .last("cannot be written") }
            offset += count
        }
        guard fsync(descriptor) == 0 else { throw .last("cannot be synced") }
    }

    /// Like `createPrivate`. But if root creates the file in a folder that a Unix group may enter,
    /// that group may read the file too, because the nodes run as members of that group.
    static func createSecret(_ path: String, _ text: String) throws(Failure) {
        try createPrivate(path, Array(text.utf8))
        let folder = try status(of: Path.folder(of: path))
        guard geteuid() == 0, folder.st_gid != getegid(), folder.st_mode & S_IXGRP != 0 else {
            return
        }
        guard chown(path, 0, folder.st_gid) == 0, chmod(path, 0o640) == 0 else {
            throw .last("cannot be given to the group of its folder")
        }
    }

    /// Creates a directory that only its owner may use, and its missing parents.
    static func createFolder(_ path: String) throws(Failure) {
        if mkdir(path, 0o700) == 0 || errno == EEXIST { return }
        guard errno == ENOENT, path != "/" else { throw .last("cannot be created") }
        try createFolder(Path.folder(of: path))
        guard mkdir(path, 0o700) == 0 || errno == EEXIST else { throw .last("cannot be created") }
    }

    static func exists(_ path: String) -> Bool { access(path, F_OK) == 0 }

    /// Whether the file is known not to exist. False for a file that this user cannot reach,
    /// because it may well exist.
    static func isMissing(_ path: String) -> Bool { !exists(path) && errno == ENOENT }

    /// Renames `path` to `other`, and replaces that file atomically.
    static func move(_ path: String, to other: String) throws(Failure) {
        guard rename(path, other) == 0 else { throw .last("cannot be moved to \(other)") }
    }

    static func remove(_ path: String) throws(Failure) {
        guard unlink(path) == 0 else { throw .last("cannot be removed") }
    }

    /// How many seconds ago the file was written.
    static func age(of path: String) throws(Failure) -> Int {
        let writtenSeconds = try status(of: path).st_mtim.tv_sec
        // The C function `time` lags by up to a tick of the kernel. With it, a new file could
        // have a negative age.
        return Int(SystemClock.now().wall.milliseconds / 1_000) - writtenSeconds
    }

    /// Throws unless `path` belongs to this user or to root, its group may at most read it, and
    /// others have no access.
    ///
    /// A folder that belongs to root is an exception, because of how Kubernetes mounts secrets.
    /// Others may list it, and add to it if it has the sticky bit. Each file in it is checked on
    /// its own.
    static func expectPrivate(_ path: String) throws(Failure) {
        let status = try status(of: path)
        let isRoots = status.st_uid == 0
        guard isRoots || status.st_uid == geteuid() else {
            throw Failure(message: "belongs to another user: run this program as its owner")
        }
        var forbidden: mode_t = 0o027
        if isRoots, status.st_mode & S_IFMT == S_IFDIR {
            forbidden = status.st_mode & S_ISVTX == 0 ? 0o022 : 0
        }
        guard status.st_mode & forbidden == 0 else {
            let modes = status.st_uid == geteuid() ? "go-rwx" : "g-w,o-rwx"
            throw Failure(
                message: "is accessible to others: run chmod \(modes) \(path)"
                    + (isRoots ? ", or mount it with the mode 0440" : ""))
        }
    }

    private static func status(of path: String) throws(Failure) -> stat {
        var status = stat()
        guard stat(path, &status) == 0 else { throw .last("cannot be examined") }
        return status
    }

    /// Makes this process the user who owns `path`, for good, unless that is root or this user.
    static func becomeOwner(of path: String) throws(Failure) {
        guard !isMissing(path) else { return }
        let status = try status(of: path)
        guard status.st_uid != 0, status.st_uid != geteuid() else { return }
        let account = getpwuid(status.st_uid)?.pointee
        let group = account?.pw_gid ?? status.st_gid
        let joined = account.map { initgroups($0.pw_name, group) } ?? setgroups(0, nil)
        guard joined == 0, setgid(group) == 0, setuid(status.st_uid) == 0 else {
            throw Failure(message: "belongs to another user: run this program as its owner")
        }
    }

    /// Random bytes from the kernel.
    static func randomBytes(_ count: Int) throws(Failure) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        guard getentropy(&bytes, count) == 0 else {
            throw .last("no random bytes from the kernel")
        }
        return bytes
    }
}
