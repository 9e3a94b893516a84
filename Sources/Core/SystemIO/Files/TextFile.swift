public import Base

/// Decodes a file that a person may have saved. It is UTF-8, unless a byte-order mark names
/// another encoding. Nothing is guessed.
public enum TextFile {
    /// Why a file is no such text. It quotes nothing, because the file may be a secret.
    public struct Failure: Error, Hashable, Sendable, CustomStringConvertible {
        /// Counted from 1.
        public let line: Int
        /// Words that follow "the file".
        public let cause: String

        /// Words that follow the file's name.
        public var description: String { "\(cause) (line \(line))" }
    }

    /// The cause of a refusal for zero bytes, which are valid UTF-8 but never meant as text.
    public static let zeroBytes: String =
        "contains NUL bytes, so it is binary, or UTF-16 without a byte-order mark: save it as UTF-8"

    /// UTF-32 comes first, because its mark begins like that of UTF-16.
    private static let marks: [(bytes: Bytes, encoding: String)] = [
        ([0xFF, 0xFE, 0, 0], "UTF-32LE"), ([0, 0, 0xFE, 0xFF], "UTF-32BE"),
        ([0xFF, 0xFE], "UTF-16LE"), ([0xFE, 0xFF], "UTF-16BE"), ([0xEF, 0xBB, 0xBF], "UTF-8"),
    ]
    private static let pieceBytes: Int = 1 << 20

    /// The encoding that the byte-order mark at the start of `file` names; nil without a mark.
    public static func markedEncoding(of file: Bytes) -> String? {
        marks.first { file.slice(0..<min($0.bytes.count, file.count)) == $0.bytes }?.encoding
    }

    /// Drops all leading marks from UTF-8. A program that takes the mark for text adds a second.
    public static func withoutMark(_ text: Bytes) -> Bytes {
        var text: Bytes = text
        while markedEncoding(of: text) == "UTF-8" { text = text.suffix(from: 3) }
        return text
    }

    /// The content as valid UTF-8 without a byte-order mark.
    public static func utf8(_ file: Bytes) throws(Failure) -> Bytes {
        var text: Bytes = file
        if let encoding: String = markedEncoding(of: file), encoding != "UTF-8" {
            text = try transcoded(file, from: encoding)
        }
        if text.offset(of: 0) != nil { throw failure(zeroBytes, in: text) { $0.contains(0) } }
        guard !UTF8Validator.isValid(text) else { return withoutMark(text) }
        throw failure("is not UTF-8, but perhaps Windows-1252: save it as UTF-8", in: text) {
            !UTF8Validator.isValid(Bytes(Array($0)))
        }
    }

    private static func transcoded(_ file: Bytes, from encoding: String) throws(Failure) -> Bytes {
        guard let transcoder: Transcoder = Transcoder(from: encoding) else {
            throw Failure(
                line: 1, cause: "is \(encoding), which this system's iconv lacks: save it as UTF-8")
        }
        var writer: ByteWriter = ByteWriter()
        // In pieces, because the transcoder needs a multiple of its input's memory.
        for start in stride(from: 0, to: file.count, by: pieceBytes) {
            let end: Int = min(start + pieceBytes, file.count)
            writer.writeRaw(transcoder.convert(file.slice(start..<end)))
        }
        if !transcoder.unfinished.isEmpty { writer.write(UInt8(0xFF)) }
        let text: Bytes = writer.take()
        guard text.offset(of: 0xFF) != nil else { return text }
        throw failure(
            "is not valid \(encoding), which its byte-order mark names: save it as UTF-8", in: text
        ) { $0.contains(0xFF) }
    }

    /// The failure for the first line that `isBad`.
    private static func failure(
        _ cause: String, in text: Bytes, where isBad: (ArraySlice<UInt8>) -> Bool
    ) -> Failure {
        let lines: [ArraySlice<UInt8>] = text.array.split(
            separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return Failure(line: lines.prefix { !isBad($0) }.count + 1, cause: cause)
    }
}
