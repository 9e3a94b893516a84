public import Base

/// A file that is attached to a message of another messenger, and is contained in its export.
public struct OldFile: Hashable, Sendable {
    private static let types = [
        "png": "image/png", "jpg": "image/jpeg", "jpeg": "image/jpeg", "gif": "image/gif",
        "webp": "image/webp", "avif": "image/avif", "heic": "image/heic", "svg": "image/svg+xml",
        "mp4": "video/mp4", "webm": "video/webm", "mov": "video/quicktime", "mp3": "audio/mpeg",
        "ogg": "audio/ogg", "opus": "audio/ogg", "m4a": "audio/mp4", "wav": "audio/wav",
        "pdf": "application/pdf", "zip": "application/zip", "txt": "text/plain", "csv": "text/csv",
    ]

    /// The file's path among the `ExportFiles`.
    public let path: String
    public let name: String
    public let bytesCount: Int64

    /// Its media type.
    public var type: String {
        Self.types[name.fileEnding] ?? Self.types[path.fileEnding] ?? "application/octet-stream"
    }

    /// Fits the name to the rules for uploads: no control characters, and at most 255 bytes.
    init(path: String, name: String, bytesCount: Int) {
        let plain = String(name.unicodeScalars.filter { $0.value >= 0x20 && $0.value != 0x7F })
        let short = "\(plain.prefix(bytes: 240)).\(plain.fileEnding.prefix(bytes: 10))"
        self.name = plain.utf8.count > 255 ? short : plain.nonEmpty ?? "file"
        (self.path, self.bytesCount) = (path, Int64(bytesCount))
    }
}

extension OldFile: ByteCodable {
    public func encode(into writer: inout ByteWriter) { writer.write(path, name, bytesCount) }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (path, name, bytesCount) = try reader.readFields()
    }
}
