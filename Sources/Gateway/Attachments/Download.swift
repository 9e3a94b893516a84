import Base
import ChatWire
import HTTPWire
import Messages

/// The response with an attachment, as far as it has not been sent.
struct Download: Sendable {
    /// Browsers may show these. None can have a script; everything else is only saved.
    private static let shownTypes: Set<Bytes> = [
        "image/png", "image/jpeg", "image/gif", "image/webp", "image/avif", "audio/mpeg",
        "audio/mp4", "audio/aac", "audio/ogg", "audio/wav", "audio/webm", "video/mp4", "video/ogg",
        "video/webm",
    ]

    let id: AttachmentID
    /// It is sent with the first bytes, so that a failure to read these still gets its status.
    var head: HTTPResponse?
    var rest: Range<Int>

    init(_ id: AttachmentID, _ upload: Upload, range: String?) {
        self.id = id
        let size = Int(upload.bytesCount)
        var headers = Self.headers(of: id, upload)
        switch ByteRange(range, ofBytes: size) {
        case .whole: (head, rest) = (HTTPResponse(status: 200, headers: headers), 0..<size)
        case .part(let part):
            headers.append(
                "Content-Range", "bytes \(part.lowerBound)-\(part.upperBound - 1)/\(size)")
            (head, rest) = (HTTPResponse(status: 206, headers: headers), part)
        case .unsatisfiable:
            headers = GatewayInstance.documentHeaders
            headers.append("Content-Range", "bytes */\(size)")
            let report = ErrorReport.invalidField("Range", "must begin within \(size) bytes")
            head = HTTPResponse(status: 416, headers: headers, body: report.encodedDocument())
            rest = 0..<0
        }
    }

    private static func headers(of id: AttachmentID, _ upload: Upload) -> HTTPHeaders {
        let shown = shownTypes.contains(upload.type) ? upload.type.text : nil
        // RFC 8187 §3.2: the name cannot end the field.
        var name = ByteWriter()
        Query.write(upload.name, into: &name)
        let disposition = shown == nil ? "attachment" : "inline"
        return [
            "Content-Type": shown ?? UploadRequest.unknownType,
            "Content-Disposition": "\(disposition); filename*=UTF-8''\(name.take().text ?? "")",
            "X-Content-Type-Options": "nosniff",
            "Content-Security-Policy": "default-src 'none'; sandbox", "Accept-Ranges": "bytes",
            "ETag": "\"\(id.text)\"", "Cache-Control": "private, max-age=86400",
            "Vary": "Authorization",
        ]
    }

    var nextQuestion: ClusterRequest {
        let query = AttachmentQuery.bytes(
            id, offset: UInt32(rest.lowerBound), count: UInt32(rest.count))
        return .query(.attachment(query), chat: id.route)
    }
}
