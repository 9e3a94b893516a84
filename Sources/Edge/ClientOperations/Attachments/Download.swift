public import Base
import ChatWire
public import ClusterRequests
public import HTTPWire
import MessageWire

/// The state of a download: the response's head and the bytes of the attachment that remain to be
/// sent.
public struct Download: Sendable {
    /// Media types that browsers may show inline, because they cannot contain a script. Browsers
    /// are told to save files of all other types.
    private static let shownTypes: Set<Bytes> = [
        "image/png", "image/apng", "image/jpeg", "image/gif", "image/webp", "image/avif",
        "image/bmp", "image/heic", "image/heif", "audio/mpeg", "audio/mp4", "audio/aac",
        "audio/ogg", "audio/opus", "audio/flac", "audio/wav", "audio/webm", "audio/3gpp",
        "video/mp4", "video/ogg", "video/webm", "video/quicktime", "video/3gpp",
        // Other names that browsers and phones use for such types.
        "audio/mp3", "audio/m4a", "audio/x-m4a", "audio/x-aac", "audio/x-flac", "audio/x-wav",
        "audio/wave", "audio/vnd.wave", "video/x-m4v", "video/x-matroska",
    ]

    /// A client is slow if its socket stays full for longer than this. The node then does not read
    /// ahead for it, since that would gain nothing.
    private static let slowWait: Duration = .milliseconds(250)
    /// How long a client counts as slow after such a wait. It covers several parts, because even a
    /// slow client's socket is not full before every part.
    private static let slowDuration: Duration = .seconds(1)

    let id: AttachmentID
    private let upload: Upload
    /// The status and headers; nil once they are sent. They are sent with the first bytes, so that
    /// a failure to read those can still become an error status.
    public var head: HTTPResponse?
    /// The positions in the file that remain to be sent.
    public var rest: Range<Int>
    /// When the last attachment part was given to the socket.
    public var sentAt: Instant?
    private var slowUntil: Instant?

    init(_ id: AttachmentID, _ upload: Upload, range: String?) {
        self.id = id
        self.upload = upload
        let size = Int(upload.bytesCount)
        var headers = Self.headers(of: id, upload)
        switch ByteRange(range, ofBytes: size) {
        case .whole: (head, rest) = (HTTPResponse(status: 200, headers: headers), 0..<size)
        case .part(let part):
            headers.append(
                "Content-Range", "bytes \(part.lowerBound)-\(part.upperBound - 1)/\(size)")
            (head, rest) = (HTTPResponse(status: 206, headers: headers), part)
        case .unsatisfiable:
            headers = OperationResult.documentHeaders
            headers.append("Content-Range", "bytes */\(size)")
            let report = ErrorReport.invalidField("Range", "must begin within \(size) bytes")
            head = HTTPResponse(status: 416, headers: headers, body: report.encodedDocument())
            rest = 0..<0
        }
    }

    /// Applies the request's conditional headers.
    ///
    /// Source: RFC 9110 §13.2.2 — `If-None-Match` counts first, and both before `Range`.
    public mutating func apply(_ conditions: HTTPConditions) {
        let tag = Self.entityTag(of: id)
        if conditions.hasCopy(of: tag) {
            head = HTTPResponse(status: 304, headers: Self.headers(of: id, upload))
            rest = 0..<0
        } else if !conditions.allowsRange(of: tag) {
            self = Download(id, upload, range: nil)
        }
    }

    /// The id can serve as the `ETag`, because the bytes of a complete attachment never change.
    private static func entityTag(of id: AttachmentID) -> String { "\"\(id.text)\"" }

    private static func headers(of id: AttachmentID, _ upload: Upload) -> HTTPHeaders {
        let shown = shownTypes.contains(upload.type) ? upload.type.text : nil
        // Source: RFC 8187 §3.2 — percent-encoding keeps the file name from breaking out of the
        // header.
        var name = ByteWriter()
        Query.write(upload.name, into: &name)
        let disposition = shown == nil ? "attachment" : "inline"
        return [
            "Content-Type": shown ?? UploadRequest.unknownType,
            "Content-Disposition": "\(disposition); filename*=UTF-8''\(name.take().text ?? "")",
            "X-Content-Type-Options": "nosniff",
            "Content-Security-Policy": "default-src 'none'; sandbox", "Accept-Ranges": "bytes",
            // An HTTP cache would keep the file on the user's disk after the log-in has ended.
            "ETag": entityTag(of: id), "Cache-Control": "no-store",
        ]
    }

    /// Call it when the socket has room for the next part. It finds out whether the client is slow.
    public mutating func resume(at now: Instant) {
        if let sentAt, now - sentAt > Self.slowWait { slowUntil = now + Self.slowDuration }
        if let end = slowUntil, end <= now { slowUntil = nil }
    }

    /// The query for the next bytes. Its answer has one attachment part at most. Asking for more
    /// lets the node fetch the following parts from the S3 bucket ahead of time.
    public var nextQuestion: ClusterRequest {
        let count = slowUntil == nil ? rest.count : min(rest.count, AttachmentPart.bytesMaximum)
        let query = AttachmentQuery.bytes(
            id, offset: UInt32(rest.lowerBound), count: UInt32(count))
        return .query(.attachment(query), chat: id.route)
    }
}
