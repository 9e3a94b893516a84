public import Base
public import ChatTypes
public import Settings

/// One push notification for one device, before it is put into the format of a push service.
public struct PushNotice: Hashable, Sendable {
    public struct Message: Hashable, Sendable {
        public var chat: ChatID
        public var seq: SequenceNumber
        public var time: WallTime
        public var sender: UserID
        public var senderName = ""
        /// Whether the text is Markdown, which only the texts of bots are.
        public var isFromBot: Bool = false
        /// Empty for a direct chat.
        public var chatTitle = ""
        /// Whether the chat is a group chat without a title. Its `chatTitle` is empty, like that of
        /// a direct chat.
        public var isUntitledGroup: Bool = false
        /// Nil if the operator has turned off texts in notifications. It may be longer than a
        /// service allows.
        public var text: String?
        public var attachmentsCount = 0
        /// For a reply in a thread, the thread's first message.
        public var thread: SequenceNumber?
        public var expires: WallTime?
        /// Whether the chat is a chat request that the recipient has not accepted.
        public var isRequest = false
        /// Whether the message is end-to-end encrypted.
        public var isSealed = false
        /// The content of an end-to-end encrypted message, up to 2 KiB. Nil for a longer one, and
        /// if the operator has turned off texts in notifications.
        public var ciphertext: Bytes?

        public init(chat: ChatID, seq: SequenceNumber, time: WallTime, sender: UserID) {
            self.chat = chat
            self.seq = seq
            self.time = time
            self.sender = sender
        }
    }

    public enum Content: Hashable, Sendable {
        case message(Message)
        /// Another user has added the recipient to a group chat, or has sent a friend request.
        case invitation(Invitation)
        /// A silent notice, which shows nothing: the user has read the chat up to `through`. It is
        /// never sent by Web Push, since browsers end a subscription whose pushes show nothing.
        case read(ChatID, through: SequenceNumber)
        /// From `clusterctl push test`.
        case test
    }

    /// A notification is useless once its cause is this old.
    public static let lifetimeSecondsMaximum: Int64 = 86_400

    public var provider: PushProvider
    /// The device's push token.
    public var token: String
    public var options: PushOptions
    /// The recipient.
    public var user: UserID
    public var content: Content
    /// The user's unread count over all chats, for the badge; nil if it is not known.
    public var unreadTotal: UInt64?
    /// When its message or invitation was made. Its day to live counts from then.
    public var causedAt: WallTime?

    public init(
        _ content: Content, for user: UserID, provider: PushProvider, token: String,
        options: PushOptions = PushOptions(), unreadTotal: UInt64? = nil
    ) {
        self.content = content
        self.user = user
        self.provider = provider
        self.token = token
        self.options = options
        self.unreadTotal = unreadTotal
    }

    /// When the message expires, if it does. From then on, the notice must not be sent.
    public var expires: WallTime? {
        if case .message(let message) = content { message.expires } else { nil }
    }
}
