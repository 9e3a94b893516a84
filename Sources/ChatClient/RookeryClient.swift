// Ids and the protocol's values are part of this module's interface.
@_exported public import Base
@_exported public import ChatTypes
@_exported public import ChatWire
import ClientCore
import SystemIO

/// One device of a user. It stays connected to some node and logged in until `close` is called.
///
/// ```swift
/// let options = ClientOptions(urls: ["https://chat.example"])
/// let client = try await RookeryClient.logIn("anna", password: "correct horse", options)
/// for try await message in await client.messages() { print(message.text) }
/// ```
public actor RookeryClient {
    typealias Promise<Value> = AsyncStream<Result<Value, ChatClientFailure>>.Continuation

    private static let eventsWaitingMaximum = 10_000

    public nonisolated let user: UserID

    let nodes: NodeList
    let options: ClientOptions
    var login: Login
    var token: Bytes
    /// All callers share one, because a refresh token works once.
    var refresh: Task<ChatClientFailure?, Never>?
    var refreshTimer: Task<Void, Never>?

    var instance: ChatClientInstance
    var transports: [ConnectionID: Transport] = [:]
    var timer: (deadline: Instant, task: Task<Void, Never>)?
    /// Why the client has ended.
    var ending: ChatClientFailure?

    var firstSync: Promise<Void>?
    var socketFailure = "no session began in time"
    var sends: [ClientMessageID: Promise<SendReceipt>] = [:]
    var subscribers: [AsyncThrowingStream<ChatEvent, any Error>.Continuation] = []
    var watched: [UserID] = []

    init(_ login: Login, settings: ChatClientSettings, nodes: NodeList, options: ClientOptions) {
        self.login = login
        self.nodes = nodes
        self.options = options
        user = login.user
        token = settings.token
        instance = ChatClientInstance(settings: settings, seed: SystemRandom.seed())
    }

    /// What happens from now on. The entries of a chat come in order and once.
    ///
    /// The sequence ends with `close`. It throws `loggedOut`, or `overflow` if 10,000 events wait.
    public func events() -> AsyncThrowingStream<ChatEvent, any Error> {
        AsyncThrowingStream(bufferingPolicy: .bufferingOldest(Self.eventsWaitingMaximum)) {
            if let ending { $0.finish(throwing: ending) } else { subscribers.append($0) }
        }
    }

    /// The messages among the `events`, of one chat or of all.
    public func messages(
        in chat: ChatID? = nil
    ) -> some AsyncSequence<ChatMessage, any Error> & Sendable {
        events().compactMap { @Sendable event -> ChatMessage? in
            guard case .message(let message) = event else { return nil }
            return chat == nil || message.chat == chat ? message : nil
        }
    }

    /// Returns when a majority has stored the message, however long the cluster is away. The chat
    /// gets it once. To keep the order of two messages, await the first.
    @discardableResult
    public func send(
        _ text: String, to chat: ChatID, replyTo: SequenceNumber? = nil, mentions: [UserID] = [],
        attachments: [String] = []
    ) async throws(ChatClientFailure) -> SendReceipt {
        // Each node would close the connection for a huge frame, instead of refusing the message.
        try require(
            text.unicodeScalars.count, "Unicode scalars", atMost: ClientLimits().textScalars)
        try require(mentions.count, "mentions", atMost: MessageDraft.mentionsMaximum)
        try require(attachments.count, "attachments", atMost: MessageDraft.attachmentsMaximum)
        for id in attachments {
            try require(
                id.utf8.count, "bytes of an attachment's id",
                atMost: MessageDraft.attachmentBytesMaximum)
        }
        let id = instance.makeClientID(at: SystemClock.now())
        var draft = MessageDraft(clientID: id, text: Bytes(text))
        draft.replyTo = replyTo
        draft.mentions = mentions
        draft.attachments = attachments
        return try await send(draft, to: chat)
    }

    /// Edits, deletes, reacts to or pins the message at `seq`. It returns like `send`.
    ///
    /// - Parameter text: of an edit.
    @discardableResult
    public func amend(
        _ seq: SequenceNumber, in chat: ChatID, _ action: Amendment.Action, text: String = ""
    ) async throws(ChatClientFailure) -> SendReceipt {
        try require(
            text.unicodeScalars.count, "Unicode scalars", atMost: ClientLimits().textScalars)
        if case .react(let emoji, _) = action {
            try require(emoji.count, "bytes of an emoji", atMost: Amendment.emojiBytes.upperBound)
        }
        let id = instance.makeClientID(at: SystemClock.now())
        return try await send(
            MessageDraft(clientID: id, Amendment(action, of: seq), text: Bytes(text)), to: chat)
    }

    private func send(
        _ draft: MessageDraft, to chat: ChatID
    ) async throws(ChatClientFailure) -> SendReceipt {
        guard step({ $0.send(draft, to: chat, at: $1, into: &$2) }) else { throw .overflow }
        return try await result { sends[draft.clientID] = $0 }
    }

    /// Asks for the `presence` events of these users, in place of those named before.
    public func watch(_ users: [UserID]) throws(ChatClientFailure) {
        try require(users.count, "users", atMost: WatchFrame.usersMaximum)
        watched = users
        step { instance, _, directives in instance.watch(users, into: &directives) }
    }

    /// Disconnects. Pending sends throw `closed`. The log-in can be resumed.
    public func close() { end(.closed) }

    private func require(_ count: Int, _ unit: String, atMost limit: Int) throws(ChatClientFailure)
    {
        if let ending { throw ending }
        if Task.isCancelled { throw .cancelled }
        guard count <= limit else { throw .invalid("\(count) \(unit), at most \(limit)") }
    }

    /// Waits for the first result of a promise. Unlike a continuation, a stream can be cancelled.
    func result<Value: Sendable>(
        _ keep: (Promise<Value>) -> Void
    ) async throws(ChatClientFailure) -> Value {
        for await result in AsyncStream(bufferingPolicy: .bufferingOldest(1), keep) {
            return try result.get()
        }
        throw .cancelled
    }
}
