public import Base
public import ChatWire
import HTTPWire

/// An HTTP request that a client retries until it gets a definite response.
public enum ChatRequest: Sendable {
    case register
    case openSession
    case create(ConversationRequest, change: Int)
    case add(UserID, to: ChatID, change: Int)
    case remove(UserID, from: ChatID, change: Int)
    case post(MessageDraft, to: ChatID, send: Int)
    /// Retries an accepted message much later. `send` is the index of its first result in the
    /// history.
    case repost(MessageDraft, to: ChatID, send: Int)
    case amend(MessageDraft, in: ChatID, amendment: Int)
    case read(ChatID, after: SequenceNumber?)
    /// Reads a short chat in one page.
    case readWhole(ChatID)
    /// Reads a chat from `after` to its end; `entries` are those read so far.
    case readAll(ChatID, after: SequenceNumber, entries: [EntryFrame])
    /// Reads the chat list to its end, in small pages; `rows` are those read so far.
    case readList(cursor: Bytes?, rows: [ConversationHead])
    case logOut
    /// Tries a revoked token.
    case probe(Bytes)
    case block(UserID, block: Int)
    case unblock(UserID, block: Int)
    case putValue(key: String, Int64)
    case readValues
    /// Reads the first page of the chat list.
    case readCounts(limit: Int)
    case turnOnPush(DeviceID)
    case mute(ChatID)
    case accept(ChatID)
    case file(FileRequest)
    case access(AccessRequest)

    public var route: APIRoute {
        switch self {
        case .register: .createUser
        case .openSession: .openSession
        case .create: .createChat
        case .add(let user, let chat, _): .putMember(chat, user)
        case .remove(let user, let chat, _): .removeMember(chat, user)
        case .post(_, let chat, _), .repost(_, let chat, _), .amend(_, let chat, _):
            .postMessage(chat)
        case .read(let chat, let after):
            .messages(chat, after.map { .after($0) } ?? .newest, limit: 20)
        case .readWhole(let chat): .messages(chat, .after(.zero), limit: 200)
        case .readAll(let chat, let after, _): .messages(chat, .after(after), limit: 200)
        case .readList(let cursor, _): .chats(cursor: cursor, limit: 2)
        case .logOut: APIRoute("DELETE", "/v1/sessions/current")
        case .probe: .gateway
        case .file(let request): request.route
        case .access(let request): request.route
        case .readCounts(let limit): .chats(cursor: nil, limit: limit)
        case .turnOnPush(let device): APIRoute("PUT", Bytes("/v1/devices/\(device.digits)/push"))
        case .mute(let chat): APIRoute("PUT", Bytes("/v1/chats/\(chat.digits)/settings"))
        case .accept(let chat): APIRoute("POST", Bytes("/v1/chats/\(chat.digits)/accept"))
        case .block(let user, _): APIRoute("PUT", Bytes("/v1/blocks/\(user.digits)"))
        case .unblock(let user, _): APIRoute("DELETE", Bytes("/v1/blocks/\(user.digits)"))
        case .putValue(let key, _): APIRoute("PUT", Bytes("/v1/users/me/data/\(key)"))
        case .readValues: APIRoute("GET", "/v1/users/me/data")
        }
    }

    var needsToken: Bool {
        switch self {
        case .register, .openSession, .probe: false
        case .access(let request): request.credential == .token
        case .create, .add, .remove, .post, .repost, .read, .readWhole, .readAll, .readList,
            .logOut,
            .block, .unblock, .putValue, .readValues, .readCounts, .turnOnPush, .mute, .amend,
            .file, .accept:
            true
        }
    }

    var access: AccessRequest? {
        if case .access(let request) = self { request } else { nil }
    }

    var isDownload: Bool {
        if case .file(.get) = self { true } else { false }
    }

    /// Whether the client logs in again and retries the request if its token is rejected.
    var renewsToken: Bool {
        if case .logOut = self { false } else { needsToken }
    }

    /// The request's chat, if a 404 proves that the user is not a member of it.
    ///
    /// Nil for changes of members. The membership group refuses those, and it may be ahead of the
    /// chat's log.
    var membersOnlyChat: ChatID? {
        switch self {
        case .read(let chat, _), .readWhole(let chat), .readAll(let chat, _, _): chat
        case .post(let draft, let chat, _), .repost(let draft, let chat, _),
            .amend(let draft, let chat, _):
            draft.attachments.isEmpty ? chat : nil
        case .register, .openSession, .create, .add, .remove, .readList, .logOut, .probe, .block,
            .unblock, .putValue, .readValues, .readCounts, .turnOnPush, .mute, .file, .access,
            .accept:
            nil
        }
    }

    public func body(name: String, password: Bytes) -> Bytes {
        switch self {
        case .register: UserRequest(name: name, password: password).encoded()
        case .openSession: SessionRequest(name: name, password: password).encoded()
        case .create(let request, _): request.encoded()
        case .turnOnPush: #"{"provider":"apns","token":"740f"}"#
        case .mute: #"{"muted_until":9000000000000000}"#
        case .file(let request): request.body
        case .access(let request): request.body
        case .add: MemberRequest().encoded()
        case .post(let draft, _, _), .repost(let draft, _, _), .amend(let draft, _, _):
            draft.encoded()
        case .putValue(_, let number): ValueRequest(value: .integer(number)).encoded()
        case .remove, .read, .readWhole, .readAll, .readList, .logOut, .probe, .block, .unblock,
            .readValues, .readCounts, .accept:
            Bytes()
        }
    }
}

/// The result of one attempt.
enum AttemptResult: Sendable {
    case answered(status: Int, body: Bytes)
    /// The connection broke or timed out, so the outcome is unknown.
    case unknown
}

/// The current attempt at a request.
struct RequestAttempt: Sendable {
    enum State: Sendable {
        case waiting(until: WorldTime)
        case connecting(ConnectionID, node: Int)
        case requested(ConnectionID, HTTPResponseDecoder)
    }

    var request: ChatRequest
    var state: State
    /// Number of connections opened for it.
    var attemptsCount = 0
    var lastNode: Int?
    /// Whether the outcome of an earlier attempt is unknown.
    var isUncertain = false
    var deadline: WorldTime
    let invoked: WorldTime
}
