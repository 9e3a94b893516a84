public import Base

/// The rare parts of a request to add an entry. They are kept apart, so that a plain message stays
/// small.
public struct MessageExtras: Hashable, Sendable {
    public static let typeBytesMaximum = 64
    public static let dataBytesMaximum = 16 << 10

    /// Nil for a message.
    public var amendment: Amendment?
    /// The app's name for the content, in UTF-8.
    public var type: Bytes?
    /// A JSON value that only apps interpret.
    public var data: Bytes?

    // Since format 3.

    /// The fields that an edit replaces.
    public var editedFields: EditedFields = []
    /// Whose reaction is removed, if not the sender's.
    public var reactor: UserID?
    /// The name of the server key that sends the entry without being a member of the chat. Only the
    /// gateway sets it, and before format 4 only for a removal.
    public var key: String?
    /// Mentioned users who have blocked the sender. The gateway sets it, and no entry shows it.
    public var blockers: [UserID] = []
    /// The first message of the thread to which this one is a reply.
    public var thread: SequenceNumber?
    /// Stands in place of the text, `type` and `data` in a sealed chat.
    public var ciphertext: Ciphertext?
    /// An attachment that the gateway has found the sender may not see. The chat then refuses the
    /// message, unless it is a retry of one that is already stored.
    public var unseenAttachment: AttachmentID?

    // Since format 4.

    /// Whether `seen` moves the read position only where the entry is: in its thread, or else in
    /// the main conversation.
    public var limitsSeenToColumn = false
    /// Whether `key` may attach the files of all chats. The gateway checks attachments, so this is
    /// not encoded.
    public var keyReadsAllChats = false
    /// Whether the app's check has replaced the text or `data`. Only the gateway sets it.
    public var isChanged = false

    /// Whether it has fields that only the longer encoding of a post carries.
    public var hasExtendedFields: Bool {
        !editedFields.isEmpty || reactor != nil || key != nil || !blockers.isEmpty || thread != nil
            || ciphertext != nil || unseenAttachment != nil
    }

    public init(amendment: Amendment? = nil, type: Bytes? = nil, data: Bytes? = nil) {
        self.amendment = amendment
        self.type = type
        self.data = data
    }
}

/// This encoding has only the fields that imports need too. `MessageCommand` encodes the others.
extension MessageExtras: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(addition: thread)
        writer.write(optional: amendment)
        writer.write(addition: unseenAttachment)
        type.encode(into: &writer)
        if isChanged { writer.write(ByteWriter.additionTag) }
        data.encode(into: &writer)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        thread = try reader.readAddition()
        amendment = try reader.readOptional()
        unseenAttachment = try reader.readAddition()
        type = try Bytes?(from: &reader)
        isChanged = try reader.skipAdditionTag()
        data = try Bytes?(from: &reader)
    }
}
