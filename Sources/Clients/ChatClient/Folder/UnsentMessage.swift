/// A message, edit, deletion, reaction or pin in `ClientOptions.folder` that the cluster has not
/// acknowledged.
public struct UnsentMessage: Hashable, Identifiable, Sendable {
    /// The `clientID` that the message got first. Unlike `clientID`, it never changes. Its `time`
    /// says when the message was written.
    public let id: ClientMessageID
    public let chat: ChatID
    /// Why the cluster has refused the message, if it has. The message then waits until the app
    /// calls `RookeryClient.retry` or `RookeryClient.discard`.
    public internal(set) var refusal: ErrorReport?
    /// Orders the messages, also if the clock has gone back.
    let number: UInt64
    var draft: MessageDraft

    /// The `clientID` that the message's entry will have. The id contains a time, and is replaced
    /// if the cluster finds that time too far in the future or too old.
    public var clientID: ClientMessageID { draft.clientID }
    /// The edit, deletion, reaction or pin; nil for a message.
    public var amendment: Amendment? { draft.extras?.amendment }
    public var text: String { draft.text.text ?? "" }
    public var replyTo: SequenceNumber? { draft.replyTo }
    public var thread: SequenceNumber? { draft.extras?.thread }
    public var mentions: [UserID] { draft.mentions }
    public var mentionsAll: Bool { draft.mentionsAll }
    public var attachments: [String] { draft.attachments }
    public var type: Bytes? { draft.extras?.type }
    /// A JSON value.
    public var data: Bytes? { draft.extras?.data }
}

extension UnsentMessage: FolderFile {
    static let kind = UserFolder.Kind.unsent
    var name: String { "\(chat.digits)-\(id)" }

    init(from reader: inout ByteReader) throws {
        id = ClientMessageID(high: try reader.read(UInt64.self), low: try reader.read(UInt64.self))
        chat = ChatID(try reader.read(UInt64.self))
        number = try reader.read(UInt64.self)
        draft = try MessageDraft(decoding: reader.readCounted())
        if try reader.readBool() { refusal = try ErrorReport(decoding: reader.readCounted()) }
    }

    func encode(into writer: inout ByteWriter) {
        for word in [id.high, id.low, chat.rawValue, number] { writer.write(word) }
        writer.writeCounted(draft.encoded())
        writer.writeOptional(refusal) { $0.writeCounted($1.encoded()) }
    }
}
