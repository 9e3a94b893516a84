/// A message to send, with all fields that the protocol has for its content.
public struct OutgoingMessage: Hashable, Sendable {
    public var text: String
    public var replyTo: SequenceNumber?
    public var mentions: [UserID]
    /// Mentions all members. In group chats, only admins may set it.
    public var mentionsAll: Bool
    /// The ids of uploaded files.
    public var attachments: [String]
    /// The app's name for this kind of content, such as `shop/order`. Apps that do not know the
    /// type show `text`.
    public var type: String?
    /// Content that only apps interpret, up to 16 KiB.
    public var data: JSONValue?
    /// Makes it a reply in the thread of this message.
    public var thread: SequenceNumber?
    /// In a sealed (end-to-end encrypted) chat, up to 96 KiB of ciphertext in place of `text`,
    /// `type` and `data`.
    public var sealed: Bytes?
    /// How many MLS commits the device had read when it encrypted `sealed`. If the chat has more,
    /// it refuses the message with `versionConflict`.
    public var inEpoch: UInt64?
    /// Also moves the user's read position to this `seq`: in the message's thread if it has one,
    /// and otherwise in the main conversation.
    public var seen: SequenceNumber?

    public init(
        _ text: String, replyTo: SequenceNumber? = nil, mentions: [UserID] = [],
        mentionsAll: Bool = false, attachments: [String] = [], type: String? = nil,
        data: JSONValue? = nil, thread: SequenceNumber? = nil
    ) {
        self.text = text
        self.replyTo = replyTo
        self.mentions = mentions
        self.mentionsAll = mentionsAll
        self.attachments = attachments
        self.type = type
        self.data = data
        self.thread = thread
    }

    /// A message for a sealed chat. The cluster can read all its other fields.
    public init(sealed: Bytes, inEpoch: UInt64? = nil, thread: SequenceNumber? = nil) {
        self.init("", thread: thread)
        self.sealed = sealed
        self.inEpoch = inEpoch
    }
}
