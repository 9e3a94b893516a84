public import Base

/// The rare parts of a request to add an entry. They are kept apart, so that a plain message stays
/// small.
public struct MessageExtras: Hashable, Sendable {
    public static let typeBytesMaximum = 64
    public static let dataBytesMaximum = 16 << 10

    /// What an edit, deletion, reaction or pin does; nil for a message.
    public var amendment: Amendment?
    /// The app's name for the kind of content, in UTF-8; nil for plain text.
    public var type: Bytes?
    /// A JSON value that only apps interpret.
    public var data: Bytes?

    // Cluster format 3 added the following fields.

    /// The fields that an edit replaces.
    public var editedFields: EditedFields = []
    /// Whose reaction is removed, if not the sender's.
    public var reactor: UserID?
    /// The name of the server key that sends the entry without being a member of the chat. Only the
    /// gateway sets it, and before format 4 only to delete a message or to remove another user's
    /// reaction.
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

    // Cluster format 4 added the following fields.

    /// A request can also move the sender's read position, to the `seq` in its field `seen`. If
    /// this is true, the position moves only in the entry's "column": its thread if it has one, and
    /// otherwise the main conversation.
    public var limitsSeenToColumn = false
    /// Whether `key` may attach the files of all chats. Only the gateway needs this, to check the
    /// attachments, so it is not encoded.
    public var keyReadsAllChats = false
    /// Whether the app's check has replaced the text or `data`. Only the gateway sets it.
    public var isChanged = false

    /// Whether a field is set for which the command `post` needs its longer encoding.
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
///
/// An *addition* is a field that a later format has added. It is written after a tag, and only if
/// it is set, so values without it keep their older bytes.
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
