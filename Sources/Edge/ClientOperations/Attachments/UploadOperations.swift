import Base
import ChatSchema
import ChatTypes
import ChatWire
import ClusterRequests
import MembershipWire
import MessageWire

/// A page of the user's uploads. One message group has them all.
struct ListUploads: Operation {
    static let endpoint = Endpoint(
        "GET /v1/attachments", .user, onBehalf: .needs(.read), audit: .never)
    static let contract = Contract(
        "listUploads", query: ["cursor?": .cursor],
        answers: [
            200: .object(
                "UploadsAnswer",
                [
                    "attachments": .list(.listedUpload), "bytes": .number, "cursor?": .cursor,
                    "done": .flag,
                ])
        ])
    private let user: UserID
    /// Where the previous page ended; nil for the first page.
    private let place: UploadPlace?

    init(_ request: OperationRequest) throws(ErrorReport) {
        user = request.user
        let cursor = try request.query.value(of: "cursor") ?? Bytes()
        place = cursor.isEmpty ? nil : try UploadPlace(cursor: cursor)
    }

    func start() -> Step {
        // `uploadsRoute` is a chat id that only routes the request to the user's uploads.
        .ask(.query(.attachment(.uploads(of: user, before: place)), chat: user.uploadsRoute))
    }

    func next(_ answer: ClusterResponse) -> Step? {
        guard case .page(.attachment(.uploads(let list))) = answer else { return nil }
        let page = UploadsAnswer(
            attachments: list.rows.map { ListedUpload($0) }, usedBytes: list.usedBytes,
            cursor: list.next?.cursor)
        return .end(.body(status: 200, page.encoded()))
    }
}

/// Deletes one of the user's uploads. A server key that moderates can delete anybody's. Deleting an
/// upload that is already gone is no error.
struct DeleteUpload: Operation {
    static let endpoint = Endpoint(
        "DELETE /v1/attachments/{key}", .user, onBehalf: .needs(.write), audit: .never)
    static let contract = Contract("deleteUpload", answers: [204: .nothing])
    private let user: UserID
    private let id: AttachmentID
    /// Whether a server key deletes the upload as a moderator.
    private let isModerator: Bool
    /// Whether the upload must stay while a chat or the user's picture refers to it.
    private let keepsUsedUpload: Bool
    private var owner: UserID

    init(_ request: OperationRequest) throws(ErrorReport) {
        (user, id) = (request.user, try request.attachment())
        (owner, isModerator) = (user, request.moderatesAsKey)
        keepsUsedUpload = request.isConfined
        guard !isModerator else { return }
        // All uploads of a user are in one partition, so an upload in another partition is somebody
        // else's. Refuse that without a look-up, which would reveal whether it exists.
        guard PartitionID.of(chat: id.route) == PartitionID.of(chat: user.uploadsRoute) else {
            throw ErrorReport(MessageRefusal.attachmentMissing)
        }
    }

    func start() -> Step {
        guard isModerator || keepsUsedUpload else { return deletion }
        return .ask(.query(.attachment(.describe(id)), chat: id.route))
    }

    mutating func next(_ answer: ClusterResponse) -> Step? {
        switch answer {
        case .page(.attachment(.description(let upload, _, let places))):
            if isModerator { owner = upload.owner }
            // The deletion itself refuses another user's upload, without telling of its use.
            if keepsUsedUpload, upload.owner == user, places.contains(where: { $0 != .upload }) {
                return .end(.refused(.leftToApp("delete an upload that is in use")))
            }
            return deletion
        case .page(.refused(.attachmentMissing)): return .end(.noContent)
        // `marked` is the reply to most successful commands that have no result.
        case .message(.marked): return end(.noContent, as: "done")
        default:
            let report = ErrorReport(answer)
            return report.isOutcomeUnknown ? end(.refused(report), as: "unknown") : nil
        }
    }

    private var deletion: Step {
        .ask(.command(.attachment(.delete(id, by: owner)), chat: id.route))
    }

    /// Ends the call. The deletion of another user's file also goes into the audit log.
    private func end(_ result: OperationResult, as outcome: String) -> Step {
        guard owner != user else { return .end(result) }
        let action = "delete attachment \(id.text) of \(owner)"
        return .audit(AuditedAct(action, as: user, result: outcome), end: result)
    }
}

extension UploadPlace {
    fileprivate var cursor: String { HexDigits.encode(encoded()) }

    fileprivate init(cursor: Bytes) throws(ErrorReport) {
        let bytes = cursor.text.flatMap { HexDigits.decode($0) } ?? Bytes()
        do throws(DecodeFailure) {
            self = try UploadPlace(decoding: bytes)
        } catch {
            throw .invalidField("cursor", "must be that of the previous page of attachments")
        }
    }
}

extension ListedUpload {
    fileprivate init(_ row: UploadList.Row) {
        // The name and the type were strings when they were uploaded, so they are valid UTF-8.
        let upload = UploadRequest(
            name: row.upload.name.text ?? "", type: row.upload.type.text ?? "",
            size: UInt64(row.upload.bytesCount))
        self.init(
            attachment: row.attachment.text, upload: upload,
            offset: row.storedBytes < row.upload.bytesCount ? UInt64(row.storedBytes) : nil,
            time: row.time)
    }
}
