import Base

/// The body of `POST /v1/attachments`.
public struct UploadRequest: Hashable, Sendable {
    public static let nameBytesMaximum = 255
    public static let typeBytesMaximum = 127
    public static let unknownType = "application/octet-stream"

    public var name: String
    /// The media type, in lower case and without parameters.
    public var type: String
    public var size: UInt64

    public init(name: String, type: String, size: UInt64) {
        self.name = name
        self.type = type
        self.size = size
    }
}

/// The answer to `POST /v1/attachments`.
public struct UploadAnswer: Hashable, Sendable {
    public var attachment: String

    public init(attachment: String) { self.attachment = attachment }
}

/// The answer to `PUT /v1/attachments/{key}`.
public struct ChunkAnswer: Hashable, Sendable {
    /// The number of bytes that are stored.
    public var offset: UInt64

    public init(offset: UInt64) { self.offset = offset }
}

extension UploadRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("name", name)
        json.member("type", type)
        json.member("size", size)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            name: try fields.text("name"),
            type: try Self.mediaType(in: try fields.optionalText("type") ?? ""),
            size: try fields.number("size"))
        guard (1...Self.nameBytesMaximum).contains(name.utf8.count),
            name.utf8.allSatisfy({ $0 >= 0x20 && $0 != 0x7F })
        else {
            throw .invalidField(
                "name", "must have 1 to \(Self.nameBytesMaximum) bytes, and no control characters")
        }
    }

    /// Normalises and checks a media type. Browsers give an empty type to files that they do not
    /// know, and add parameters such as `;codecs=opus` to recordings.
    private static func mediaType(in text: String) throws(ErrorReport) -> String {
        let head = text.utf8.prefix { $0 != UInt8(ascii: ";") }
        // Working on characters is slow, so refuse a long text first. Spaces may surround a type.
        guard head.count <= 2 * typeBytesMaximum else {
            throw .invalidField("type", "must have \(typeBytesMaximum) bytes at most")
        }
        let type = String(decoding: head, as: UTF8.self).split(separator: " ")
            .joined(separator: " ").lowercased()
        guard !type.isEmpty else { return unknownType }
        let names = type.split(separator: "/", omittingEmptySubsequences: false)
        // RFC 6838 §4.2.
        let allowed = "abcdefghijklmnopqrstuvwxyz0123456789!#$&-^_.+".utf8
        guard names.count == 2, type.utf8.count <= typeBytesMaximum,
            names.allSatisfy({ !$0.isEmpty && $0.utf8.allSatisfy { allowed.contains($0) } })
        else { throw .invalidField("type", "must be a media type such as image/png") }
        return type
    }
}

extension UploadAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("attachment", attachment) }

    init(from fields: Fields) throws(ErrorReport) { attachment = try fields.text("attachment") }
}

extension ChunkAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.member("offset", offset) }

    init(from fields: Fields) throws(ErrorReport) { offset = try fields.number("offset") }
}
