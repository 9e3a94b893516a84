import Base
import Glibc
import SystemIO

/// An open file that several readers share. Each read names its offset.
final class DiskFile {
    private let file: OpenFile
    private(set) var bytesCount = 0

    private init(_ file: consuming OpenFile) { self.file = file }

    convenience init(_ path: String, _ mode: OpenFile.Mode = .read) throws(ExportFailure) {
        self.init(try Self.opened(path, mode))
        do throws(SystemCallFailure) {
            bytesCount = try file.byteCount
        } catch { throw ExportFailure(error) }
    }

    private static func opened(
        _ path: String, _ mode: OpenFile.Mode
    ) throws(ExportFailure) -> OpenFile {
        do throws(SystemCallFailure) {
            return try OpenFile(path, mode)
        } catch { throw ExportFailure(error) }
    }

    /// A file without a name, so that nothing remains of it when the process ends.
    static func temporary() throws(ExportFailure) -> DiskFile {
        do {
            let folder = try Folder.temporary(prefix: "rookery-import")
            let file = try DiskFile(folder.path(of: "data"), .replace)
            try folder.removeTree()
            return file
        } catch { throw ExportFailure("\(error); set TMPDIR to a folder for temporary files") }
    }

    /// Copies a pipe, or standard input for `-`, to a temporary file, because readers go through a
    /// file more than once.
    static func copy(ofPipe path: String) throws(ExportFailure) -> DiskFile {
        let copy = try temporary()
        let descriptor = path == "-" ? dup(STDIN_FILENO) : open(path, O_RDONLY)
        guard descriptor >= 0 else {
            throw ExportFailure(SystemCallFailure("open", code: errno, subject: path))
        }
        defer { close(descriptor) }
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while case let count = Glibc.read(descriptor, &buffer, buffer.count), count != 0 {
            guard count > 0 || errno == EINTR else {
                throw ExportFailure(SystemCallFailure("read", code: errno, subject: path))
            }
            try copy.append(Bytes(Array(buffer.prefix(max(count, 0)))))
        }
        return copy
    }

    /// Returns fewer bytes at the end of the file.
    func read(_ count: Int, at offset: Int) throws(ExportFailure) -> Bytes {
        guard (0..<bytesCount).contains(offset), count > 0 else { return Bytes() }
        do throws(SystemCallFailure) {
            return try file.read(offset..<offset + min(count, bytesCount - offset))
        } catch { throw ExportFailure(error) }
    }

    func append(_ bytes: Bytes) throws(ExportFailure) {
        do throws(SystemCallFailure) {
            try file.write(bytes, at: bytesCount)
        } catch { throw ExportFailure("\(error); set TMPDIR to a folder with more room") }
        bytesCount += bytes.count
    }
}
