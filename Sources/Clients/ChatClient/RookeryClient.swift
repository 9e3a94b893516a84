// Ids and the protocol's values are part of this module's interface. `Manual/swift.md` lists them.
@_exported public import Base
@_exported public import ChatTypes
@_exported public import ChatWire
import ClientCore

/// The client of one user on one device. It stays logged in, and connected to some node, until
/// `close` is called.
///
/// ```swift
/// let options = ClientOptions(urls: ["https://chat.example"])
/// let client = try await RookeryClient.logIn("anna", password: "correct horse", options)
/// for try await message in await client.messages() { print(message.text) }
/// ```
public actor RookeryClient {
    typealias Promise<Value> = AsyncStream<Result<Value, ChatClientFailure>>.Continuation

    struct SendKey: Hashable {
        let id: ClientMessageID
        let chat: ChatID
    }

    private static let closingCheckInterval = Duration.milliseconds(10)

    public nonisolated let user: UserID

    let nodes: NodeList
    let options: ClientOptions
    /// Nil if `token` is a server key.
    var login: Login?
    /// This client's device, from the log-in. For a server key it comes with `welcome`, before the
    /// app gets the client.
    public internal(set) var device = DeviceID(0)
    /// The access token or server key. After `resume` with `ClientOptions.folder`, it is empty
    /// until the first refresh.
    var token: Bytes
    /// The running refresh. All callers share it, because a refresh token works only once.
    var refresh: Task<ChatClientFailure?, Never>?
    var refreshTimer: Task<Void, Never>?

    /// The logic of the WebSocket: it connects, retries sends, and fetches missed entries.
    var instance: ChatClientInstance
    var connections: [ConnectionID: NodeConnection] = [:]
    /// The node of the last `welcome`.
    var node: NodeID?
    /// Whether the client has once read the list of chats and fetched the entries that it lacked.
    var hasCaughtUp = false
    /// Calls `instance` at its next deadline.
    var timer: (deadline: Instant, task: Task<Void, Never>)?
    /// Why the client has ended; nil while it runs.
    var ending: ChatClientFailure?
    /// Whether `close` was called, so that no further message is accepted.
    var isClosing = false

    /// Lets `start` return when `hasCaughtUp` becomes true.
    var firstSync: Promise<Void>?
    /// Why the last WebSocket has failed, for the error if `start` times out.
    var socketFailure = "no session began in time"
    /// The calls that wait for each message's acknowledgement. Two calls of `answerOnce` can wait
    /// for the same message.
    var sends: [SendKey: [Promise<SendReceipt>]] = [:]
    var eventSubscribers = Subscribers<ChatEvent>()
    var noticeSubscribers = Subscribers<ChatNotice>()
    /// Each wakes the reader of an `Inbox`.
    var inboxAlarms: [AsyncStream<Void>.Continuation] = []
    /// The users whose presence the app wants. Each new connection asks for it again.
    var watched: [UserID] = []

    /// The files for offline use, in `ClientOptions.folder`. Without a folder, `outbox` and `cache`
    /// stay empty.
    let folder: UserFolder?
    /// Set until the client has judged the unsent messages that an ended log-in has left.
    var endedLogIn: EndedLogIn?
    /// The files that this client has left for the next log-in, when its own log-in ended.
    var namesAtEnd: Set<String>?
    /// The unsent messages in the folder.
    var outbox: UnsentQueue
    /// The list of chats in the folder, and their newest messages.
    var cache: ChatCache
    var saveTimer: (deadline: Instant, task: Task<Void, Never>)?
    /// The task of the last call of `updateFolder`, which brings `cache` up to date.
    var update: Task<ChatClientFailure?, Never>?
    /// Calls `updateFolder` every few seconds, for as long as `isUpdateDue` is set again.
    var updateLoop: Task<Void, Never>?
    var isUpdateDue = false

    /// For a status line. The events `connected` and `disconnected` tell of its changes.
    public var isConnected: Bool { hasCaughtUp && instance.isConnected }

    init(
        _ user: UserID, _ login: Login?, settings: ChatClientSettings, nodes: NodeList,
        options: ClientOptions
    ) throws(ChatClientFailure) {
        let folder = try UserFolder(of: user, options)
        var settings = settings
        if let folder {
            // Report the error `out_of_order`, instead of retrying the message for ever.
            settings.reportsOutOfOrder = true
            // `outbox` limits the number of unsent messages, so `instance` needs no limit. If two
            // clients have left their files in the folder, `outbox` may start with more than its
            // limit, and all of them must still be sent.
            settings.sendsQueuedMaximum = .max
            settings.clockOffsetMilliseconds =
                folder.load(StoredClock.self).first?.offsetMilliseconds ?? 0
        }
        self.folder = folder
        outbox = UnsentQueue(folder?.load(UnsentMessage.self) ?? [])
        endedLogIn = folder?.loadEndedLogIn()
        cache = folder.map { ChatCache(loadingFrom: $0) } ?? ChatCache()
        if let login { device = login.device }
        self.login = login
        self.nodes = nodes
        self.options = options
        self.user = user
        token = settings.token
        instance = ChatClientInstance(settings: settings, seed: DeviceSystem.seed())
    }

    /// What happens from now on. The entries of a chat come in order and once.
    ///
    /// The sequence ends with `close`. It throws `loggedOut`, or `overflow` if 10,000 events wait.
    public func events() -> AsyncThrowingStream<ChatEvent, any Error> {
        let waiting = eventSubscribers.add()
        return AsyncThrowingStream(unfolding: { @Sendable in
            for try await event in waiting { return await self.withoutExpiredContent(event) }
            return nil
        })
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

    /// Asks for the `presence` events of these users, in place of those named before.
    public func watch(_ users: [UserID]) throws(ChatClientFailure) {
        try require(users.count, "users", atMost: WatchFrame.usersMaximum)
        watched = users
        step { instance, _, directives in instance.watch(users, into: &directives) }
    }

    /// Sends the messages that wait, and disconnects. The log-in can be resumed.
    ///
    /// - Parameter timeout: after so long without an answer, the remaining sends throw `closed`.
    public func close(timeout: Duration = .seconds(10)) async {
        isClosing = true
        var (waitingCount, answered) = (unfinishedCount, DeviceSystem.instant())
        // Also wait for a running refresh, because the next client needs the new `Login`.
        while unfinishedCount > 0 || refresh != nil, DeviceSystem.instant() - answered < timeout {
            guard await pause(for: Self.closingCheckInterval) else { break }
            if unfinishedCount < waitingCount { answered = DeviceSystem.instant() }
            waitingCount = unfinishedCount
        }
        end(.closed)
    }

    /// The number of messages that `close` waits for. It is 0 if the client is offline and no call
    /// waits for an acknowledgement, because messages from `enqueue` stay in the folder.
    private var unfinishedCount: Int {
        sends.isEmpty && !instance.isConnected ? 0 : max(sends.count, outbox.waitingCount)
    }

    /// Throws if `count` exceeds `limit`, and also if the client has ended or the task was
    /// cancelled.
    func require(_ count: Int, _ unit: String, atMost limit: Int) throws(ChatClientFailure) {
        if let ending { throw ending }
        if Task.isCancelled { throw .cancelled }
        guard count <= limit else { throw .invalid("\(count) \(unit), at most \(limit)") }
    }

    /// Creates a promise, hands it to `keep`, and waits for its first result. A promise is a stream
    /// and not a continuation, so that the wait can be cancelled.
    func result<Value: Sendable>(
        _ keep: (Promise<Value>) -> Void
    ) async throws(ChatClientFailure) -> Value {
        for await result in AsyncStream(bufferingPolicy: .bufferingOldest(1), keep) {
            return try result.get()
        }
        throw .cancelled
    }
}
