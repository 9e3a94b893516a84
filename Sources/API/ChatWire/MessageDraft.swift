public import Base
import ChatTypes

/// A message, or an edit, deletion, reaction or pin, as a client sends it: the fields of the frames
/// `send`, `edit`, `delete`, `react` and `pin`, and the body of `POST /v1/chats/{id}/messages`.
public struct MessageDraft: Hashable, Sendable {
    public var clientID: ClientMessageID
    /// UTF-8, at most `Limits.textScalarsMaximum` scalars.
    public var text: Bytes
    /// The highest `seq` that the device has displayed. Sending moves the user's read position
    /// there.
    public var seen: SequenceNumber?
    public var replyTo: SequenceNumber?
    /// At most `mentionsMaximum`.
    public var mentions: [UserID] = []
    public var mentionsAll = false
    /// At most `attachmentsMaximum`, each of at most `attachmentBytesMaximum` bytes.
    public var attachments: [String] = []
    /// The sender's previous message, which must be in the chat before this one.
    public var follows: ClientMessageID?
    /// The rarely used fields; nil if none is set.
    @OnHeap public var extras: MessageExtras?

    public static let mentionsMaximum = 100
    public static let attachmentsMaximum = 16
    public static let attachmentBytesMaximum = 64

    public init(clientID: ClientMessageID, text: Bytes, seen: SequenceNumber? = nil) {
        self.clientID = clientID
        self.text = text
        self.seen = seen
    }

    /// An edit, a deletion, a reaction or a pin.
    ///
    /// - Parameter text: the new text, if the entry is an edit.
    public init(clientID: ClientMessageID, _ amendment: Amendment, text: Bytes = Bytes()) {
        self.init(clientID: clientID, text: text)
        extras = MessageExtras(amendment: amendment)
    }
}

extension MessageDraft: JSONBody {
    /// Reads a simple body in one pass, without the general JSON decoder. Nil unless the body has
    /// only `client_id`, `seen` and a text without escapes.
    public static func plain(in bytes: Bytes) -> MessageDraft? { PlainFrameReader.readDraft(bytes) }

    public init(decoding bytes: Bytes) throws(FrameFailure) {
        if let plain = PlainFrameReader.readDraft(bytes) {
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

    func writeMembers(into json: inout JSONWriter) { writeMembers(id: clientID, into: &json) }

    func writeMembers(id: ClientMessageID?, into json: inout JSONWriter) {
        let amendment = extras?.amendment
        amendment?.writeMembers(into: &json)
        if let id { json.member("client_id", id) }
        // An encrypted message is sent without `text`.
        let hasText = extras?.ciphertext == nil || !text.isEmpty
        if amendment == nil || amendment?.action == .edit, hasText { json.member("text", text) }
        extras?.ciphertext?.writeMembers(into: &json)
        json.member("thread", ifAny: extras?.thread)
        json.member("type", ifAny: extras?.type)
        json.member("data", document: extras?.data)
        json.member("seen", ifAny: seen)
        // `seen` applies only to this entry's thread, or only to the main conversation.
        if extras?.limitsSeenToColumn == true { json.member("threads", false) }
        json.member("reply_to", ifAny: replyTo)
        // An edit clears one of its `editedFields` by an empty value, so that value must be
        // written.
        let given = extras?.editedFields ?? []
        json.members(
            "mentions", ifAny: given.contains(.mentions) || !mentions.isEmpty ? mentions : nil)
        if given.contains(.mentionsAll) || mentionsAll { json.member("mention_all", mentionsAll) }
        json.members("attachments", attachments)
        if given.contains(.attachments), attachments.isEmpty {
            json.key("attachments")
            json.beginArray()
            json.endArray()
        }
        if let reactor = extras?.reactor { json.member("user", reactor) }
        if let follows { json.member("follows", follows) }
    }

    init(from fields: Fields) throws(ErrorReport) {
        try self.init(from: fields, id: try fields.clientID("client_id"))
    }

    init(from fields: Fields, id: ClientMessageID) throws(ErrorReport) {
        clientID = id
        let amendment = try Amendment(fields)
        let hasContent = amendment == nil || amendment?.action == .edit
        let ciphertext = hasContent ? try Ciphertext(fields) : nil
        text =
            hasContent && ciphertext == nil ? try Self.bounded(try fields.bytes("text")) : Bytes()
        seen = try fields.optionalSequence("seen")
        var extras = MessageExtras(amendment: amendment)
        extras.ciphertext = ciphertext
        if seen != nil { extras.limitsSeenToColumn = try fields.optionalFlag("threads") == false }
        if amendment == nil {
            replyTo = try fields.optionalSequence("reply_to")
            extras.thread = try fields.optionalSequence("thread")
        }
        if hasContent {
            mentions = try fields.identifiers("mentions", maximum: Self.mentionsMaximum)
            mentionsAll = try fields.optionalFlag("mention_all") ?? false
            attachments = try fields.texts(
                "attachments", maximum: Self.attachmentsMaximum, bytes: Self.attachmentBytesMaximum)
        }
        switch amendment?.action {
        case nil: extras.type = try Self.type(in: fields)
        case .edit?: extras.editedFields = Self.editedFields(in: fields)
        case .react(_, let isOn)?:
            extras.reactor = try fields.optionalIdentifier("user")
            guard !isOn || extras.reactor == nil else {
                throw .invalidField("user", "needs on: false; nobody reacts for another user")
            }
        case .delete?, .pin?: break
        }
        if hasContent { extras.data = try Self.data(in: fields) }
        if extras != MessageExtras() { self.extras = extras }
        follows = try fields.optionalClientID("follows")
        guard follows != clientID else { throw .invalidField("follows", "must be another message") }
    }

    private static func editedFields(in fields: Fields) -> EditedFields {
        var given: EditedFields = []
        if fields.optional("mentions") != nil { given.insert(.mentions) }
        if fields.optional("mention_all") != nil { given.insert(.mentionsAll) }
        if fields.optional("attachments") != nil { given.insert(.attachments) }
        return given
    }

    /// The field `type`; nil if it is absent or has the default value `text`.
    static func type(in fields: Fields) throws(ErrorReport) -> Bytes? {
        guard let type = try fields.optionalBytes("type"), !type.equals("text") else { return nil }
        guard (1...MessageExtras.typeBytesMaximum).contains(type.count) else {
            throw .invalidField("type", "must have 1 to \(MessageExtras.typeBytesMaximum) bytes")
        }
        return type
    }

    static func data(in fields: Fields) throws(ErrorReport) -> Bytes? {
        guard let value = fields.optional("data") else { return nil }
        try value.checkLevels(ofField: "data")
        let data = value.encoded()
        guard data.count > MessageExtras.dataBytesMaximum else { return data }
        throw .tooLarge("data", bytesCount: data.count, maximum: MessageExtras.dataBytesMaximum)
    }

    /// Returns the text, or throws if it has too many Unicode scalars. It counts them only if the
    /// number of bytes exceeds the limit.
    static func bounded(_ text: Bytes) throws(ErrorReport) -> Bytes {
        guard text.count > Limits.textScalarsMaximum else { return text }
        let scalars = text.unicodeScalarsCount
        guard scalars > Limits.textScalarsMaximum else { return text }
        var report = ErrorReport(
            .tooLong, "text: \(scalars) Unicode scalars, \(Limits.textScalarsMaximum) at most")
        report.field = "text"
        throw report
    }
}
