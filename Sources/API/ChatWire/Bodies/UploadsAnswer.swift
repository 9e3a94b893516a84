public import Base

/// A row of `GET /v1/attachments`.
public struct ListedUpload: Hashable, Sendable {
    /// The attachment's id.
    public var attachment: String
    /// The name, the media type and the size with which the upload began.
    public var upload: UploadRequest
    /// The number of bytes that are stored; nil if all are.
    public var offset: UInt64?
    /// When the upload began. For an upload from before format 3, it may be the time of a later
    /// use.
    public var time: WallTime

    public init(attachment: String, upload: UploadRequest, offset: UInt64?, time: WallTime) {
        self.attachment = attachment
        self.upload = upload
        self.offset = offset
        self.time = time
    }
}

/// The answer to `GET /v1/attachments`: a page of the user's uploads, the newest first.
public struct UploadsAnswer: Hashable, Sendable {
    public var attachments: [ListedUpload]
    /// The bytes of all the user's uploads that count towards the quota.
    public var usedBytes: UInt64
    /// Asks for the next page; nil after the last one.
    public var cursor: String?

    public var isDone: Bool { cursor == nil }

    public init(attachments: [ListedUpload], usedBytes: UInt64, cursor: String?) {
        self.attachments = attachments
        self.usedBytes = usedBytes
        self.cursor = cursor
    }
}

extension ListedUpload: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("attachment", attachment)
        upload.writeMembers(into: &json)
        json.member("offset", ifAny: offset)
        json.member("time", time)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            attachment: try fields.text("attachment"), upload: try UploadRequest(from: fields),
            offset: try fields.optionalNumber("offset"), time: try fields.time("time"))
    }
}

extension UploadsAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.members("attachments", attachments)
        json.member("bytes", usedBytes)
        json.member("cursor", ifAny: cursor)
        json.member("done", isDone)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            attachments: try fields.list("attachments") { row throws(ErrorReport) in
                try ListedUpload(from: row)
            }, usedBytes: try fields.number("bytes"), cursor: try fields.optionalText("cursor"))
    }
}
