import Base
import Glibc
import SystemIO

/// The files of another messenger's export, which is a zip file, a folder, or one file or pipe.
///
/// Only the files that `init` has found can be opened, and it skips symbolic links. So no path in
/// an export reaches anything outside of it.
public final class ExportFiles {
    private enum Place {
        /// The export is a single file or a pipe.
        case alone(DiskFile)
        case zip(DiskFile, ZipDirectory)
        case folder(sizes: [String: Int])
    }

    private static let filesMaximum = 2_000_000
    /// UTF-16 has a zero byte in each digit, blank and line end, so a text's start contains one.
    private static let checkedBytes: Int = 256

    /// The export's path as the user gave it, or "standard input".
    let name: String
    /// The paths of the export's files, sorted, and without the `._` files that macOS adds.
    let paths: [String]
    private let place: Place
    /// The encoding of texts without a byte-order mark.
    private let encoding: String?

    /// - Parameter encoding: the encoding of texts without a byte-order mark; by default UTF-8. In
    ///   a zip file it is that of the names instead. A tool that zips an export again can change
    ///   the encoding of the names, but leaves the texts alone.
    public init(_ path: String, encoding: String? = nil) throws(ExportFailure) {
        name = path == "-" ? "standard input" : path
        place = try Self.place(path, named: name, encoding: encoding)
        self.encoding = if case .zip = place { nil } else { encoding }
        let all: [String] =
            switch place {
            case .alone: [name.lastPathPart]
            case .zip(_, let directory): Array(directory.entries.keys)
            case .folder(let sizes): Array(sizes.keys)
            }
        paths = all.filter { !$0.lastPathPart.hasPrefix("._") }.sorted()
    }

    var isOneFile: Bool { if case .alone = place { true } else { false } }

    /// Whether the export is a zip file with names that are not Unicode.
    var hasLegacyNames: Bool {
        if case .zip(_, let directory) = place { directory.hasLegacyNames } else { false }
    }

    /// Advice for the operator if a file does not have the name by which the export refers to it.
    var namesAdvice: String {
        hasLegacyNames
            ? ZipName.advice
            : "If unpacking has changed the name, import the zip file itself, as you got it"
    }

    /// Nil if the export lacks the file, or is a single file or a pipe.
    func bytesCount(of path: String) -> Int? {
        switch place {
        case .alone: nil
        case .zip(_, let directory): directory.entries[path]?.bytesCount
        case .folder(let sizes): sizes[path]
        }
    }

    public func content(of path: String) throws(ExportFailure) -> FileContent {
        let whole = "\(name)/\(path)"
        switch place {
        case .alone(let file): return FileContent(file, named: name)
        case .zip(let file, let directory):
            guard let entry = directory.entries[path] else { break }
            return try FileContent(entry, in: file, named: whole)
        case .folder(let sizes):
            if sizes[path] != nil { return FileContent(try DiskFile(whole), named: whole) }
        }
        throw ExportFailure("\(name) has no file \(path)")
    }

    func text(of path: String) throws(ExportFailure) -> TextStream {
        guard let text: TextStream = try textIfAny(of: path) else {
            throw refusalForZeroBytes(in: path)
        }
        return text
    }

    /// Nil if the file has a zero byte near its start. Further on, one may be part of a message.
    func textIfAny(of path: String) throws(ExportFailure) -> TextStream? {
        let text: TextStream = try TextStream(try content(of: path), encoding: encoding)
        let start: Bytes = text.unread.slice(0..<min(Self.checkedBytes, text.unread.count))
        return start.offset(of: 0) == nil ? text : nil
    }

    func refusalForZeroBytes(in path: String) -> ExportFailure {
        ExportFailure(
            "\(isOneFile ? name : "\(name)/\(path)") \(TextFile.zeroBytes), or name its encoding,"
                + " such as --encoding UTF-16LE\(TextStream.zipAdvice)")
    }

    private static func place(
        _ path: String, named name: String, encoding: String?
    ) throws(ExportFailure) -> Place {
        var status = stat()
        guard path == "-" || stat(path, &status) == 0 else {
            throw ExportFailure(SystemCallFailure("open", code: errno, subject: path))
        }
        let kind = status.st_mode & S_IFMT
        if kind == S_IFDIR { return .folder(sizes: try sizes(in: path)) }
        guard kind != S_IFCHR, kind != S_IFBLK else { throw ExportFailure("\(path) is a device") }
        let file = kind == S_IFREG ? try DiskFile(path) : try DiskFile.copy(ofPipe: path)
        // Of the magic numbers below, that of tar ends last, at byte 262.
        let start = try file.read(262, at: 0)
        // The magic numbers of a zip file, and of an empty one.
        if [0x0403_4B50, 0x0605_4B50].contains(start.number(at: 0, 4)) {
            return .zip(file, try ZipDirectory(file, named: name, encoding: encoding))
        }
        // The magic numbers of gzip, of 7z, RAR, xz and Zstandard, and of tar. That of tar is
        // "ustar", which a text can have too, so it counts only together with a zero byte.
        guard start.number(at: 0, 2) != 0x8B1F,
            ![0xAFBC_7A37, 0x2172_6152, 0x587A_37FD, 0xFD2F_B528].contains(start.number(at: 0, 4)),
            start.number(at: 257, 5) != 0x72_6174_7375 || start.offset(of: 0) == nil
        else { throw ExportFailure("\(name) is packed, but is no zip file: unpack it first") }
        return .alone(file)
    }

    private static func sizes(in root: String) throws(ExportFailure) -> [String: Int] {
        var (sizes, folders, status) = ([String: Int](), [""], stat())
        while let folder = folders.popLast() {
            do throws(SystemCallFailure) {
                for name in try Folder("\(root)/\(folder)").names() {
                    let path = folder + name
                    guard lstat("\(root)/\(path)", &status) == 0 else {
                        throw SystemCallFailure("lstat", code: errno, subject: "\(root)/\(path)")
                    }
                    if status.st_mode & S_IFMT == S_IFDIR { folders.append(path + "/") }
                    if status.st_mode & S_IFMT == S_IFREG { sizes[path] = status.st_size }
                }
            } catch { throw ExportFailure(error) }
            guard sizes.count <= filesMaximum else {
                throw ExportFailure("\(root) has more than \(filesMaximum.groupedDigits) files")
            }
        }
        return sizes
    }
}
