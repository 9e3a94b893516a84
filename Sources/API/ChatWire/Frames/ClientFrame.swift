public import Base
import ChatTypes

/// A frame that a client sends over its WebSocket: one JSON object, named by its `op`.
public enum ClientFrame: Hashable, Sendable {
    case hello(Hello)
    /// Also `edit`, `delete`, `react` and `pin`.
    case send(SendFrame)
    case get(GetFrame)
    case sync(SyncFrame)
    case mark(MarkFrame)
    case call(CallFrame)
    /// Names the users whose presence the client wants to see.
    case watch(WatchFrame)
    case typing(chat: ChatID, isOn: Bool)
    /// App-defined data that is not stored. Without `to`, it goes to all members of the chat.
    case signal(Signal, to: [UserID]?)
    /// The server numbers the frames that it pushes, and `push` acknowledges those up to that
    /// number. `front` says whether the app is in the foreground, so that its user needs no
    /// notifications.
    case ping(push: UInt64?, front: Bool? = nil)
    /// Any other `op`. The answer is the error `unknown_op`.
    case unknown(operation: String, id: FrameID?)
}

/// Which delivery and read receipts a session gets in chats with more than 32 members.
public enum ReceiptMode: String, CaseIterable, Sendable {
    /// The receipts of every member, in chats with up to 1,024 members.
    case each
    /// Only the receipts that report a higher position than any receipt that the session has got
    /// for the chat. That is enough to show whether anybody has received or read a message.
    case summary
}

/// The first frame of a connection.
public struct Hello: Hashable, Sendable {
    /// Whether the client asks to continue a session whose connection was lost.
    public enum Resume: Hashable, Sendable {
        case none
        /// Continue this session after the pushed frame with the number `push`.
        case from(session: ClientSessionID, push: UInt64)
        /// The field `resume` is not valid. The server closes the connection with the code 4005.
        case malformed
    }

    public var id: FrameID?
    public var token: Bytes
    /// Must match the token.
    public var device: DeviceID?
    public var resume: Resume = .none
    /// Says which changes the device knows already. It is opaque to clients; see `SyncCursor`.
    public var cursor: Bytes?
    public var client: ClientApp?
    public var receipts = ReceiptMode.each

    public init(id: FrameID?, token: Bytes) {
        self.id = id
        self.token = token
    }
}

public struct SendFrame: Hashable, Sendable {
    public var id: FrameID
    public var chat: ChatID
    public var draft: MessageDraft

    public init(id: FrameID, chat: ChatID, draft: MessageDraft) {
        self.id = id
        self.chat = chat
        self.draft = draft
    }
}

/// Asks for a page of a chat's entries.
public struct GetFrame: Hashable, Sendable {
    public var id: FrameID
    public var chat: ChatID
    public var position: PagePosition
    /// In `1 ... Page.limitMaximum`.
    public var limit: Int
    /// Whether the page has only messages, and no edits, reactions, changes of members and so on.
    public var isOnlyMessages = false
    /// Whether the page comes with the profiles of the users in its entries.
    public var wantsPeople: Bool = false
    public var threads = ThreadFilter.everything

    public init(
        id: FrameID, chat: ChatID, position: PagePosition, limit: Int = Page.limitDefault
    ) {
        self.id = id
        self.chat = chat
        self.position = position
        self.limit = limit
    }
}

/// Asks for the chats that have changed since `cursor`.
public struct SyncFrame: Hashable, Sendable {
    public var id: FrameID
    /// From the previous `sync` or `welcome`. It is opaque to clients; see `SyncCursor`.
    public var cursor: Bytes?
    /// In `1 ... Page.limitMaximum`.
    public var limit: Int

    public init(id: FrameID, cursor: Bytes?, limit: Int = Page.limitDefault) {
        self.id = id
        self.cursor = cursor
        self.limit = limit
    }
}

/// How far the user has received and read a chat. The frame has no answer.
public struct MarkFrame: Hashable, Sendable {
    public var chat: ChatID
    public var delivered: SequenceNumber?
    public var read: SequenceNumber?
    /// Where `read` applies: in the whole chat, in its main conversation, or in one thread.
    public var threads = ThreadFilter.everything

    public init(chat: ChatID, delivered: SequenceNumber? = nil, read: SequenceNumber? = nil) {
        self.chat = chat
        self.delivered = delivered
        self.read = read
    }
}

/// An HTTP call over the WebSocket.
public struct CallFrame: Hashable, Sendable {
    public var id: FrameID
    public var method: Bytes
    /// The path with the query.
    public var target: Bytes
    public var body: JSONValue?
    /// In place of the header `Idempotency-Key`.
    public var key: Bytes?

    public init(id: FrameID, method: Bytes, target: Bytes, body: JSONValue? = nil) {
        self.id = id
        self.method = method
        self.target = target
        self.body = body
    }
}
