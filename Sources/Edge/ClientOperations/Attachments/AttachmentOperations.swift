import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire
import Settings

/// The HTTP calls that upload and download attachments. A request about an attachment is sent to
/// `id.route`, a chat id that serves only to route it to the attachment's message group.
extension OperationTable {
    static let attachmentOperations: [any Operation.Type] = [
        CreateAttachment.self, PutChunk.self, GetAttachment.self, ListUploads.self,
        DeleteUpload.self,
    ]
}

struct CreateAttachment: Operation {
    static let endpoint = Endpoint(
        "POST /v1/attachments", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract(
        "createAttachment", body: .uploadRequest,
        answers: [201: .object("UploadAnswer", ["attachment": .text])])
    private let upload: Upload
    private let quotaBytes: UInt64
    private var id = AttachmentID(0)

    init(_ request: OperationRequest) throws(ErrorReport) {
        let (body, limits) = (try request.body(UploadRequest.self), request.attachments)
        guard limits.bytesMaximum > 0 else {
            throw ErrorReport(.notAllowed, "this cluster takes no uploads")
        }
        guard body.size <= limits.bytesMaximum else {
            let limit = ReachedLimit(
                of: .attachment, limits.bytesMaximum, "bytes",
                setting: "gateway.attachmentBytesMaximum")
            throw ErrorReport(.tooLarge, in: "size", limit.description)
        }
        guard limits.allows(body.type) else {
            let types = limits.typesAllowed.joined(separator: ", ")
            throw .invalidField("type", "must be one of \(types)")
        }
        upload = Upload(
            owner: request.user, name: Bytes(body.name), type: Bytes(body.type),
            bytesCount: UInt32(body.size))
        // The quota is sized for one person, and an app's bot uploads for all of its chats.
        let isBot: Bool =
            request.isFromKey && (request.serverKey?.bot ?? request.user) == request.user
        quotaBytes = isBot ? UInt64.max : UInt64(limits.quotaBytes)
    }

    func start() -> Step { .makeSecret }

    /// Makes the attachment's id from the random bits that `.makeSecret` has asked for. They come
    /// as an `InviteSecret`, although no invite is involved.
    mutating func next(_ secret: InviteSecret) -> Step? {
        id = AttachmentID(from: secret.low, for: upload.owner)
        let command = AttachmentCommand.create(id, upload, quotaBytes: quotaBytes)
        return .ask(.command(.attachment(command), chat: id.route))
    }

    func next(_ answer: ClusterResponse) -> Step? {
        // `.marked` is a message group's plain answer of success.
        guard case .message(.marked) = answer else { return nil }
        return .end(.body(status: 201, UploadAnswer(attachment: id.text).encoded()))
    }
}

/// Stores one chunk of an upload. The chunk is divided into attachment parts of equal size, and
/// each part is one command. The commands are sent one after the other.
struct PutChunk: Operation {
    static let endpoint = Endpoint(
        "PUT /v1/attachments/{key}", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract(
        "putChunk", query: ["offset?": .number.noting("Only an empty chunk needs none.")],
        body: .file, isBodyOptional: true,
        answers: [200: .object("ChunkAnswer", ["offset": .number])])
    private let user: UserID
    private let id: AttachmentID
    private let partBytes: Int
    /// The rest of the chunk that has not been sent yet. `offset` is where it begins in the file.
    private var rest: Bytes
    private var offset: UInt64

    init(_ request: OperationRequest) throws(ErrorReport) {
        (user, id) = (request.user, try request.attachment())
        rest = try request.httpBody()
        let given = try request.query.number("offset")
        guard let start = given ?? (rest.isEmpty ? 0 : nil), start <= UInt32.max else {
            throw .invalidField("offset", "must be the position at which the chunk begins")
        }
        offset = start
        let count = max(1, (rest.count - 1) / AttachmentPart.bytesMaximum + 1)
        partBytes = (rest.count + count - 1) / count
    }

    mutating func start() -> Step {
        let part = rest.slice(0..<min(partBytes, rest.count))
        let command = AttachmentCommand.append(
            id, by: user, offset: offset, part, chunkEnd: offset + UInt64(rest.count))
        (rest, offset) = (rest.suffix(from: part.count), offset + UInt64(part.count))
        return .store(.command(.attachment(command), chat: id.route), bytes: part.count)
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        guard case .message(.stored(let count)) = answer else { return nil }
        // Go on only if the group has stored exactly what was sent. Otherwise the answer tells the
        // client where to continue.
        guard count != offset || rest.isEmpty else { return start() }
        return .end(.body(status: 200, ChunkAnswer(offset: count).encoded()))
    }
}

struct GetAttachment: Operation {
    static let endpoint = Endpoint(
        "GET /v1/attachments/{key}", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "getAttachment", headers: ["Range?": .text, "If-Range?": .text, "If-None-Match?": .text],
        answers: [200: .file, 206: .file, 304: .nothing, 416: .errorReport])
    private var access: AttachmentAccess
    private let range: String?

    init(_ request: OperationRequest) throws(ErrorReport) {
        access = AttachmentAccess(
            to: try request.attachment(), for: request.chatReader, in: request.format)
        _ = try request.httpBody()
        range = request.range
    }

    func start() -> Step { .ask(access.firstQuestion) }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch access.next(answer) {
        case .ask(let question): .ask(question)
        case .granted(let upload): .download(Download(access.id, upload, range: range))
        case .denied: .end(.refused(ErrorReport(MessageRefusal.attachmentMissing)))
        case .failed: nil
        }
    }
}

extension OperationRequest {
    func attachment() throws(ErrorReport) -> AttachmentID {
        guard let id = ids[0].text.flatMap(AttachmentID.init(text:)) else {
            throw ErrorReport(MessageRefusal.attachmentMissing)
        }
        return id
    }

    fileprivate func httpBody() throws(ErrorReport) -> Bytes {
        guard case .document(let bytes) = body else {
            throw .invalidField("path", "needs an HTTP request: frames carry no bytes of files")
        }
        return bytes
    }
}
