import Base
import Glibc
import SystemIO

/// A private folder for files on their way to or from a bucket. It is removed when this object is
/// released.
///
/// The files contain users' messages, so each command also removes the scratch folders that killed
/// commands have left.
final class ScratchFolder {
    private static let prefix = "rookery-scratch-"

    let folder: Folder
    private let lock: FolderLock

    init(in place: Folder) throws(ControlFailure) {
        folder = Folder(place.path(of: Self.prefix + HexDigits.encode(SystemRandom.seed())))
        do throws(ControlFailure) {
            lock = try FolderLock.take(folder)
        } catch {
            throw .bad("\(error.message): name a folder with --scratch")
        }
        do throws(SystemCallFailure) {
            for name in try place.names() where name.hasPrefix(Self.prefix) {
                try Self.removeIfAbandoned(Folder(place.path(of: name)))
            }
        } catch {
            // Another command may remove the same folder at this moment.
            guard error.isMissing else { throw .bad("\(error)") }
        }
    }

    deinit {
        do throws(SystemCallFailure) {
            try folder.removeTree()
        } catch {
            StandardError.write("clusterctl: cannot remove \(folder.path): \(error)\n")
        }
    }

    /// Fails early, instead of after hours of copying.
    func expectSpace(for bytes: Int) throws(ControlFailure) {
        let free: Int
        do throws(SystemCallFailure) {
            free = try folder.space().freeBytes
        } catch {
            throw .bad("\(error)")
        }
        guard bytes > free else { return }
        throw .bad(
            "the files need \(Quantity.bytes(UInt64(bytes))), and \(folder.parent.path) has"
                + " \(Quantity.bytes(UInt64(free))) free: name another folder with --scratch")
    }

    /// Removes a scratch folder that no command has locked. It takes only this user's folders, and
    /// follows no link, because all users can write to `/var/tmp`.
    private static func removeIfAbandoned(_ folder: Folder) throws(SystemCallFailure) {
        var status = stat()
        // An empty folder may be a new one, whose command has yet to lock it.
        guard lstat(folder.path, &status) == 0, status.st_mode & S_IFMT == S_IFDIR,
            status.st_uid == geteuid(), try !folder.contents().isEmpty,
            let lock = try LockFile.take(folder.path(of: FolderLock.name))
        else { return }
        try folder.removeTree()
        _ = consume lock
    }
}
