public import Base

/// A message to send: the members of `send`, and the body of `POST /v1/chats/{id}/messages`.
public struct MessageDraft: Hashable, Sendable {
    public var clientID: ClientMessageID
    /// UTF-8, at most `Limits.textScalarsMaximum` scalars.
    public var text: Bytes
    /// The highest `seq` that the device has displayed.
    public var seen: SequenceNumber?
    public var replyTo: SequenceNumber?
    /// At most `mentionsMaximum`.
    public var mentions: [UserID] = []
    public var mentionsAll = false
    /// At most `attachmentsMaximum`, each of at most `attachmentBytesMaximum` bytes.
    public var attachments: [String] = []
    /// The sender's previous message, which must be in the chat before this one.
    public var follows: ClientMessageID?

    public static let mentionsMaximum = 100
    public static let attachmentsMaximum = 16
    public static let attachmentBytesMaximum = 64

    public init(clientID: ClientMessageID, text: Bytes, seen: SequenceNumber? = nil) {
        self.clientID = clientID
        self.text = text
        self.seen = seen
    }
}

extension MessageDraft: JSONBody {
    public init(decoding bytes: Bytes) throws(FrameFailure) {
        if let plain = PlainSend.readDraft(bytes) {
            self = plain
            return
        }
        let fields = try Fields(decoding: bytes)
        do throws(ErrorReport) {
            try self.init(from: fields)
        } catch {
            throw .invalid(error, id: nil)
        }
    }

    func writeMembers(into json: inout JSONWriter) {
        json.member("client_id", clientID)
        json.member("text", text)
        json.member("seen", ifAny: seen)
        json.member("reply_to", ifAny: replyTo)
        json.members("mentions", mentions)
        json.member("mention_all", ifTrue: mentionsAll)
        json.members("attachments", attachments)
        if let follows { json.member("follows", follows) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        clientID = try fields.clientID("client_id")
        text = try Self.bounded(try fields.bytes("text"))
        seen = try fields.optionalSequence("seen")
        replyTo = try fields.optionalSequence("reply_to")
        mentions = try fields.identifiers("mentions", maximum: Self.mentionsMaximum)
        mentionsAll = try fields.optionalFlag("mention_all") ?? false
        attachments = try fields.texts(
            "attachments", maximum: Self.attachmentsMaximum, bytes: Self.attachmentBytesMaximum)
        follows = try fields.optionalClientID("follows")
        guard follows != clientID else { throw .invalidField("follows", "must be another message") }
    }

    /// Counts scalars only if the number of bytes exceeds the limit.
    private static func bounded(_ text: Bytes) throws(ErrorReport) -> Bytes {
        guard text.count > Limits.textScalarsMaximum else { return text }
        let scalars = text.unicodeScalarsCount
        guard scalars > Limits.textScalarsMaximum else { return text }
        var report = ErrorReport(
            .tooLong, "text: \(scalars) Unicode scalars, \(Limits.textScalarsMaximum) at most")
        report.field = "text"
        throw report
    }
}
