public import Base
public import ChatTypes
import ChatTypes

/// A frame that the server sends over a WebSocket: one JSON object, with `op` first, then `push` if
/// it has one.
///
/// Each session numbers the frames with entries, gaps and changes 1, 2, 3, ... in `push`. The
/// client acknowledges these numbers, and can resume from one after a lost connection.
public enum ServerFrame: Hashable, Sendable {
    case welcome(Welcome)
    case ok(id: FrameID?, Answer)
    case error(id: FrameID?, ErrorReport)
    /// A server does not make this case. It encodes the entry once for all sessions, and puts each
    /// session's number in front with `EntryFrame.write(push:tail:into:)`.
    case entry(push: UInt64, EntryFrame)
    /// The chat has entries up to `head` that were not pushed. The client fetches them.
    case gap(push: UInt64, chat: ChatID, head: SequenceNumber)
    case change(push: UInt64, UserChange)
    case receipt(Receipt)
    case presence([Presence])
    case typing(chat: ChatID, user: UserID, isOn: Bool)
    /// App-defined data from another device. It is not stored.
    case signal(Signal, from: UserID, device: DeviceID)
    /// Something has happened to the user's account, through another log-in or the operator.
    case account(AccountEvent)
    case goaway(Goaway)
    case pong(time: WallTime)
    /// An unknown `op`. Clients ignore it, but acknowledge its `push`.
    case unknown(operation: String, push: UInt64?)

    /// The content of an `ok`.
    public enum Answer: Hashable, Sendable {
        case sent(SendReceipt)
        case page(EntryPage)
        case conversations(ConversationPage)
        /// The answer to a `call`, the frame that carries a request of the HTTP API. `body` is a
        /// JSON document.
        case called(status: Int, body: Bytes?)
        case nothing
    }

    /// The frame's number in its session; nil for frames that are not numbered.
    public var push: UInt64? {
        switch self {
        case .entry(let push, _), .gap(let push, _, _), .change(let push, _): push
        case .unknown(_, let push): push
        case .welcome, .ok, .error, .receipt, .presence, .typing, .signal, .account, .goaway, .pong:
            nil
        }
    }
}

/// The answer to `hello`.
public struct Welcome: Hashable, Sendable {
    /// The id of the `hello`.
    public var id: FrameID?
    public var session: ClientSessionID
    public var user: UserID
    public var device: DeviceID
    public var node: NodeID
    public var ringEpoch: RingEpoch
    public var time: WallTime
    public var heartbeatMilliseconds = 30_000
    public var isResumed = false
    /// The client passes it to its next `sync`, to get what has changed since. Opaque to clients.
    public var cursor: Bytes
    /// Whether something has changed since the cursor of the `hello`; nil if that had none.
    public var isBehind: Bool?
    public var limits = ClientLimits()
    /// The version of the node's program.
    public var version: String?
    /// The URLs of other nodes, for when this one cannot be reached.
    public var others: [String] = []
    /// How many one-time key packages of MLS the device has left, with which others add it to
    /// sealed chats. Nil if it has never stored any, or if the node has not looked them up. It does
    /// that only for a new session whose `hello` has a cursor.
    public var keyPackagesCount: Int?

    public init(
        session: ClientSessionID, user: UserID, device: DeviceID, node: NodeID, time: WallTime,
        cursor: Bytes
    ) {
        self.session = session
        self.user = user
        self.device = device
        self.node = node
        self.ringEpoch = RingEpoch(0)
        self.time = time
        self.cursor = cursor
    }
}

/// The limits that clients need.
public struct ClientLimits: Hashable, Sendable {
    public var textScalars = Limits.textScalarsMaximum
    public var messageBytes = Limits.clientMessageBytesMaximum
    public var chatMembers = Limits.chatMembersMaximum
    public var pageEntries = Page.limitMaximum
    public var mentions = MessageDraft.mentionsMaximum
    public var attachments = MessageDraft.attachmentsMaximum
    public var dataBytes = MessageExtras.dataBytesMaximum
    /// Nil if the server takes no uploads.
    public var attachmentBytes: Int?
    /// The rate limit for the requests of one connection; nil without a limit.
    public var messagesPerSecond: Int?
    public var messagesBurst: Int?

    public init() {}
}

/// A change of a chat that is relevant only to this user.
public struct ConversationChange: Hashable, Sendable {
    public enum Change: String, CaseIterable, Sendable {
        case added, removed, read
        /// The user's settings for the chat have changed only in `mutedUntil`.
        case muted
        case settings
    }

    public var chat: ChatID
    public var change: Change
    /// For the change `read`: the user's new read position.
    public var read: SequenceNumber?
    /// For the change `read`: the unread messages at this point, and in `mentions` the mentions
    /// among them. Nil if the change is reported late, after an interruption.
    public var unread: UInt64?
    public var mentions: UInt64?
    /// The unread replies in threads at or before `read`, and in `repliesMentions` the mentions
    /// among them. They come only together with `unread`. Add them to `unread` and `mentions` for
    /// the totals.
    public var repliesUnread: UInt64 = 0
    public var repliesMentions: UInt64 = 0
    /// Whether more may be unread than the counts say.
    public var hasMoreUnread = false
    /// The first message of a thread that has new replies for the user, or in which the user has
    /// read.
    public var thread: SequenceNumber?
    /// The user's read position in `thread`. If `thread` is nil, it applies to all threads.
    public var threadRead: SequenceNumber?
    /// The user's state in `thread`.
    public var threadState: ThreadState?
    /// For the changes `muted` and `settings`: the user's own settings for the chat.
    public var settings: ConversationSettings?

    public init(
        chat: ChatID, change: Change, read: SequenceNumber? = nil,
        settings: ConversationSettings? = nil
    ) {
        self.chat = chat
        self.change = change
        self.read = read
        self.settings = settings
    }
}

/// A delivery or read receipt: how far another member has received and read a chat.
public struct Receipt: Hashable, Sendable {
    public var chat: ChatID
    public var user: UserID
    public var delivered: SequenceNumber?
    /// The read position in the main conversation, which is all messages outside of threads.
    public var read: SequenceNumber?
    /// The first message of the thread that `threadRead` is about; nil for all threads.
    public var thread: SequenceNumber?
    public var threadRead: SequenceNumber?

    public init(
        chat: ChatID, user: UserID, delivered: SequenceNumber? = nil, read: SequenceNumber? = nil
    ) {
        self.chat = chat
        self.user = user
        self.delivered = delivered
        self.read = read
    }
}

/// The server asks the client to connect again, here or at `url`.
public struct Goaway: Hashable, Sendable {
    public enum Reason: String, CaseIterable, Sendable {
        /// With `ring`, another node is now the user's home node. With `restart`, this node is
        /// stopping. Nodes do not send `drain`.
        case drain, ring, restart
    }

    public var reason: Reason
    /// Different for each connection, so that clients do not return all at once.
    public var afterMilliseconds: Int
    public var url: String?

    public init(reason: Reason, afterMilliseconds: Int, url: String? = nil) {
        self.reason = reason
        self.afterMilliseconds = afterMilliseconds
        self.url = url
    }
}

/// Why a WebSocket was closed.
public enum ClientCloseCode: UInt16, CaseIterable, Sendable {
    /// The node restarts, or is not ready.
    case restart = 4000
    /// No `hello` has arrived in time.
    case noHello = 4001
    /// A frame was not JSON, or `hello` was missing or invalid. Do not send the frame again.
    case badFrame = 4002
    case authenticationFailed = 4003
    /// The session was resumed on another connection.
    case sessionReplaced = 4004
    /// The field `resume` of the `hello` is malformed. Connect without it.
    case resumeLost = 4005
    /// The client has read too slowly. Connect again, and call `sync`.
    case tooSlow = 4006
    case rateLimited = 4007
    /// Another node is the user's home node.
    case wrongNode = 4008
    case accountDisabled = 4009
}
