import Base
import SystemIO

/// Reads a text file of any size piece by piece, as UTF-8 and without its byte-order mark.
struct TextStream {
    static let notUTF8 =
        "the text is not UTF-8. Save it as UTF-8, or name its encoding, such as"
        + " --encoding windows-1252\(zipAdvice)"
    static let zipAdvice: String = " (if it is in a zip file, unpack that first)"
    private static let unreadBytesMaximum = 16 << 20

    /// The bytes that were read from the file, and have not been taken yet.
    private(set) var unread: Bytes
    /// Where the last line or value began.
    var origin: Origin
    /// The line in which `unread` begins.
    private(set) var line = 1
    private let content: FileContent
    private var transcoder: Transcoder?

    init(_ content: FileContent, encoding: String?) throws(ExportFailure) {
        self.content = content
        origin = Origin(file: content.name, line: 1)
        unread = try content.next() ?? Bytes()
        if let name: String = TextFile.markedEncoding(of: unread) ?? encoding, name != "UTF-8" {
            let transcoder = try Transcoder.named(name)
            (self.transcoder, unread) = (transcoder, transcoder.convert(unread))
        }
        unread = TextFile.withoutMark(unread)
    }

    /// Reads one long line from the temporary file that `nextLine(ifLongerThan:)` has returned.
    init(line file: DiskFile, at origin: Origin) throws(ExportFailure) {
        try self.init(FileContent(file, named: origin.file), encoding: nil)
        (self.origin, line) = (origin, origin.line)
    }

    /// Adds a piece to `unread`. Returns false at the end of the file.
    mutating func readMore() throws(ExportFailure) -> Bool {
        guard unread.count <= Self.unreadBytesMaximum else {
            throw origin.failure("a line or a value is longer than 16 MiB")
        }
        guard let piece = try content.next() else {
            guard transcoder?.unfinished.isEmpty != false else {
                throw origin.failure("the file ends inside a character")
            }
            guard let rest: Bytes = transcoder?.finish(), !rest.isEmpty else { return false }
            unread = Bytes(unread.array + rest.array)
            return true
        }
        unread = Bytes(unread.array + (transcoder?.convert(piece) ?? piece).array)
        return true
    }

    /// Removes and returns the first `count` bytes of `unread`, which have `lineEnds` line breaks.
    @discardableResult
    mutating func take(_ count: Int, lineEnds: Int = 0) -> Bytes {
        defer { (unread, line) = (unread.suffix(from: count), line + lineEnds) }
        return unread.slice(0..<count)
    }

    /// The next line without its end, which is LF, CR LF or CR. Nil at the end of the file.
    mutating func nextLine() throws(ExportFailure) -> Bytes? {
        origin.line = line
        var end = 0
        repeat {
            end = lineEnd(from: end)
        } while try end + 1 >= unread.count ? readMore() : false
        guard !unread.isEmpty else { return nil }
        let bytes = take(end, lineEnds: 1)
        take(unread.number(at: 0, 2) == 0x0A0D ? 2 : min(1, unread.count))
        return bytes
    }

    /// Moves the next line that is not blank to a temporary file, if it has over `count` bytes.
    /// Such a line may have any length.
    mutating func nextLine(ifLongerThan count: Int) throws(ExportFailure) -> DiskFile? {
        while true {
            while unread.count <= count, try readMore() {}
            let end = lineEnd(from: 0)
            if end > count { break }
            guard !unread.isEmpty, Self.isBlank(unread.slice(0..<end)) else { return nil }
            _ = try nextLine()
        }
        let file = try DiskFile.temporary()
        repeat {
            try file.append(take(lineEnd(from: 0)))
        } while try unread.isEmpty ? readMore() : false
        _ = try nextLine()
        return file
    }

    private func lineEnd(from start: Int) -> Int {
        unread.withUnsafeBytes { bytes in
            var end = start
            while end < bytes.count, bytes[end] != 0x0A, bytes[end] != 0x0D { end += 1 }
            return end
        }
    }

    private static func isBlank(_ line: Bytes) -> Bool {
        line.withUnsafeBytes { $0.allSatisfy { $0 <= 0x20 } }
    }

    mutating func nextText() throws(ExportFailure) -> String? {
        guard let bytes = try nextLine() else { return nil }
        guard let text = bytes.text else { throw origin.failure(Self.notUTF8) }
        return text
    }

    /// The object in the next line that is not empty.
    mutating func nextObject() throws(ExportFailure) -> JSONValue? {
        while let bytes = try nextLine() {
            guard !Self.isBlank(bytes) else { continue }
            let value = try JSONValue(exported: bytes, at: origin)
            guard value.object != nil else { throw origin.failure("JSON: must be an object") }
            return value
        }
        return nil
    }
}

extension Transcoder {
    static func named(_ encoding: String) throws(ExportFailure) -> Transcoder {
        guard let transcoder: Transcoder = Transcoder(from: encoding) else {
            throw ExportFailure("the encoding \(encoding) is not known; iconv --list names all")
        }
        return transcoder
    }
}
