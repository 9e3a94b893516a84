public import Base
import SystemIO

/// The body of a PUT, with its checksums. The server refuses a body that does not match them.
public struct ObjectBody: Sendable {
    private static let pieceBytes = 1 << 20

    public let bytes: Int
    let source: HTTPTransfer.Source
    let sha256: Bytes
    /// A bucket with Object Lock demands a checksum besides the signed hash.
    let md5: Bytes

    public init(_ content: Bytes) {
        (bytes, source) = (content.count, .bytes(content.array))
        (sha256, md5) = (SHA256.hash(content), MD5.digest(of: content))
    }

    /// The file must stay unchanged until its request has finished.
    ///
    /// - Parameter afterPiece: lets the caller serve other transfers while a large file is hashed.
    public init(fileAt path: String, afterPiece: () throws -> Void) throws {
        let file = try OpenFile(path, .read)
        let count = try file.byteCount
        var (sha256, md5) = (SHA256(), MD5())
        for offset in stride(from: 0, to: count, by: Self.pieceBytes) {
            let piece = try file.read(offset..<min(count, offset + Self.pieceBytes))
            sha256.update(piece)
            md5.update(piece)
            try afterPiece()
        }
        (bytes, source) = (count, .file(path))
        (self.sha256, self.md5) = (sha256.finish(), md5.finish())
    }
}
