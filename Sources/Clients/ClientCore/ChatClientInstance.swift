public import Base
public import ChatWire

/// A client of the cluster as a pure value: it receives events and returns directives.
///
/// ```
/// idle ──start──▶ connecting ──connected──▶ upgrading ──101──▶ greeting ──welcome──▶ open
///                  ▲     │ failed              │ refused          │ refused           │ lost
///                  └─ waiting ◀────────────────┴──────────────────┴───────────────────┘
/// ```
///
/// The client sends a message again with the same client id, on any node, until it is acknowledged
/// or rejected for good; the cluster stores it once. The client reports each chat's entries to the
/// app in order and once, even if pushes are lost or repeated.
///
/// For a `goaway` of the ring, the library's client first opens a WebSocket to the home node, and
/// stays where it is if that fails.
public struct ChatClientInstance: Sendable {
    enum Link: Sendable {
        case idle
        /// Waits before the next attempt, which goes to this address or else to the next node.
        case waiting(until: Instant, ServerAddress?)
        case connecting(ConnectionID, until: Instant)
        /// The HTTP request for a WebSocket is sent.
        case upgrading(ConnectionID, until: Instant)
        /// `hello` is sent, and the client waits for `welcome`.
        case greeting(ConnectionID, until: Instant)
        case open(ConnectionID)
        case stopped
    }

    /// A pending request other than a send. Requests have negative frame ids, sends positive ones.
    enum Request: Sendable {
        case page(ChatID)
        /// A page of the list of chats.
        case conversations
    }

    struct PendingRequest: Sendable {
        let request: Request
        let deadline: Instant
    }

    /// Whether the client must ask the server which chats have changed.
    enum ListState: Sendable {
        case current
        case due(at: Instant)
        case requested
    }

    var settings: ChatClientSettings
    var random: SeededRandom
    var link = Link.idle
    var socket: ClientSocket?
    /// Bytes to send on the connection at the end of this call.
    var output = ByteWriter()

    var sends = SendQueue()
    /// When to check `sends` for a late answer or a due retry. It may be too early, but never late.
    var sendsDeadline: Instant?
    var requests: SortedMap<Int64, PendingRequest> = SortedMap()
    /// The frame id of the last request. It counts down from 0.
    var lastRequest: Int64 = 0

    /// Puts each chat's entries in order, and finds the missing ones.
    var follower = ChatFollower()
    var listState = ListState.current
    /// Whether the list of chats was read once. Chats that appear later are new.
    var hasSynced = false
    /// Whether the client has been missing entries since its last `caughtUp` report.
    var isBehind = false
    /// The cursor of the last complete list; opaque.
    var cursor: Bytes?
    /// The cursor within a list of several pages.
    var pageCursor: Bytes?
    /// After a failed request for entries, no other is made until then.
    var fetchesPausedUntil: Instant?

    var backoff: Backoff
    /// The element of `settings.nodes` to try next.
    var nodeIndex: Int
    /// The address of the current or last connection.
    var address: ServerAddress?
    var lastConnection: UInt64 = 0
    /// The node has asked the client to reconnect, at this time and perhaps to another node.
    var goaway: (at: Instant, to: ServerAddress?, reason: Goaway.Reason)?
    var move: Move?
    var session: ClientSessionID?
    /// The server numbers the frames that it pushes in a session. This is the highest number
    /// received, and `acknowledgedPush` the highest that a ping has reported back.
    var lastPush: UInt64 = 0
    var acknowledgedPush: UInt64 = 0
    /// The interval between pings.
    var heartbeat = Duration.seconds(30)
    /// Whether the app is in the foreground, as it last said; nil if it never did.
    var isInFront: Bool?
    var pingAt: Instant?
    /// When the connection counts as dead unless bytes arrive before.
    var deadAt: Instant?
    /// The server's clock minus this client's.
    public internal(set) var clockOffsetMilliseconds: Int64

    /// - Precondition: `settings` names a node.
    public init(settings: ChatClientSettings, seed: UInt64) {
        invariant(!settings.nodes.isEmpty, "the settings name no node")
        self.settings = settings
        clockOffsetMilliseconds = settings.clockOffsetMilliseconds
        random = SeededRandom(seed: seed)
        nodeIndex = random.below(settings.nodes.count)
        backoff = Backoff(minimum: settings.backoffMinimum, maximum: settings.backoffMaximum)
    }

    // MARK: - Calls of the application

    /// Opens the first connection. Later calls do nothing.
    public mutating func start(at now: Moment, into directives: inout [ChatClientDirective]) {
        guard case .idle = link else { return }
        dial(settings.home, at: now, into: &directives)
    }

    /// Closes the connection, and opens no other one.
    public mutating func stop(at now: Moment, into directives: inout [ChatClientDirective]) {
        stop(.stopped, at: now, into: &directives)
    }

    /// Uses another token from the next connection on. A client that has stopped connects again,
    /// and keeps its pending messages and its positions.
    public mutating func replaceToken(_ token: Bytes, at now: Moment) {
        settings.token = token
        if isStopped { link = .waiting(until: now.monotonic + backoff.fail(&random), address) }
    }

    /// Replaces the nodes to try after a failure.
    public mutating func replaceNodes(_ nodes: [ServerAddress]) {
        invariant(!nodes.isEmpty, "a client needs a node")
        settings.nodes = nodes
        nodeIndex %= nodes.count
    }

    /// The time of the server's clock, as far as it is known.
    public func serverTime(at now: Moment) -> WallTime {
        WallTime(milliseconds: max(0, now.wall.milliseconds + clockOffsetMilliseconds))
    }

    /// A new message id with the server's time.
    public mutating func makeClientID(at now: Moment) -> ClientMessageID {
        ClientMessageID(time: serverTime(at: now), random: (random.next(), random.next()))
    }

    /// Sends a text, at once or as soon as there is a connection.
    ///
    /// - Returns: the message's id; nil if `sendsQueuedMaximum` messages are pending.
    public mutating func send(
        _ text: Bytes, to chat: ChatID, at now: Moment, into directives: inout [ChatClientDirective]
    ) -> ClientMessageID? {
        let draft = MessageDraft(clientID: makeClientID(at: now), text: text)
        return send(draft, to: chat, at: now, into: &directives) ? draft.clientID : nil
    }

    /// Sends a message, at once or as soon as there is a connection.
    ///
    /// - Returns: false if `sendsQueuedMaximum` messages are pending.
    public mutating func send(
        _ draft: MessageDraft, to chat: ChatID, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) -> Bool {
        guard sends.count < settings.sendsQueuedMaximum else { return false }
        sends.append(chat: chat, draft: draft)
        pump(at: now.monotonic)
        flush(into: &directives)
        return true
    }

    /// Stops retrying a message, and reports no answer to it. If it was sent, it may still arrive.
    public mutating func withdraw(
        _ id: ClientMessageID, from chat: ChatID, at now: Moment,
        into directives: inout [ChatClientDirective]
    ) {
        sends.remove(id, of: chat)
        pump(at: now.monotonic)
        flush(into: &directives)
    }

    /// Tells the cluster how far the user has received and read a chat. Dropped without a
    /// connection.
    public mutating func mark(_ mark: MarkFrame, into directives: inout [ChatClientDirective]) {
        tell(.mark(mark), into: &directives)
    }

    /// Asks for the presence of these users, until the connection ends. Dropped without one.
    public mutating func watch(_ users: [UserID], into directives: inout [ChatClientDirective]) {
        tell(.watch(WatchFrame(id: .text("watch"), users: users)), into: &directives)
    }

    /// Sends a frame once, and awaits no answer. Dropped without a connection.
    public mutating func tell(_ frame: ClientFrame, into directives: inout [ChatClientDirective]) {
        guard isConnected else { return }
        write(frame)
        flush(into: &directives)
    }

    /// Says whether the app is in the foreground. While it is, the user gets no push notifications.
    /// The client tells the node again with each heartbeat, also on later connections.
    public mutating func setInFront(
        _ isInFront: Bool, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        self.isInFront = isInFront
        guard isConnected else { return }
        tellFront(at: now.monotonic)
        flush(into: &directives)
    }

    // MARK: - Events

    public mutating func handle(
        _ event: ChatClientEvent, at now: Moment, into directives: inout [ChatClientDirective]
    ) {
        if continueMove(with: event, into: &directives) { return flush(into: &directives) }
        switch event {
        case .connected(let connection): didConnect(connection, at: now, into: &directives)
        case .received(let connection, let bytes):
            receive(bytes, on: connection, at: now, into: &directives)
        case .closed(let connection):
            guard connection == currentConnection else { return }
            didClose(at: now, into: &directives)
        }
        flush(into: &directives)
    }

    /// Call this at `nextDeadline`. Earlier calls do no harm.
    public mutating func timeDidAdvance(
        to now: Moment, into directives: inout [ChatClientDirective]
    ) {
        checkDeadlines(at: now, into: &directives)
        flush(into: &directives)
    }

    // MARK: - State

    public var isConnected: Bool {
        if case .open = link { true } else { false }
    }

    public var isStopped: Bool {
        if case .stopped = link { true } else { false }
    }

    /// The number of messages that are neither acknowledged nor rejected.
    public var sendsWaitingCount: Int { sends.count }

    /// The number of pushed entries that were dropped as duplicates.
    public var repeatsCount: Int { follower.repeatsCount }

    /// The chat's last entry that was reported to the app; nil if the chat is unknown.
    public func position(of chat: ChatID) -> SequenceNumber? { follower.chats[chat]?.seq }

    /// Whether all entries that are known to exist have been reported.
    public var isCaughtUp: Bool {
        guard case .current = listState else { return false }
        return isConnected && follower.isCaughtUp
    }

    var currentConnection: ConnectionID? {
        switch link {
        case .connecting(let connection, _), .upgrading(let connection, _),
            .greeting(let connection, _), .open(let connection):
            connection
        case .idle, .waiting, .stopped: nil
        }
    }

    // MARK: - Sending

    /// Sends queued messages, until `settings.sendsOutstandingMaximum` of them wait for an answer.
    mutating func pump(at now: Instant) {
        guard isConnected else { return }
        let deadline = now + settings.answerTimeout
        while sends.sentCount < settings.sendsOutstandingMaximum,
            let frame = sends.takeQueued(answerBy: deadline)
        {
            sendsDeadline = min(sendsDeadline ?? deadline, deadline)
            write(.send(frame))
        }
    }

    mutating func write(_ frame: ClientFrame) {
        var text = ByteWriter(reserving: 256)
        frame.encode(into: &text)
        socket?.write(text.take(), random: &random, into: &output)
    }

    mutating func flush(into directives: inout [ChatClientDirective]) {
        guard !output.isEmpty, let connection = currentConnection else { return }
        directives.append(.send(connection, output.take()))
    }
}
