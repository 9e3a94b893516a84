import Base
import ChatWire
import HTTPWire
import Settings

/// The state of a WebSocket, which goes through three stages:
///
/// - `greeting` waits for the client's `hello`.
/// - `joining` waits until the other nodes know that the user is connected here, and until the
///   client's cursor, which says what it has already fetched, is checked. It lasts at most
///   `announcementTimeout`.
/// - `open` begins when the server sends `welcome`.
struct SocketSession: Sendable {
    enum Stage: Sendable {
        case greeting(until: Instant)
        case joining(Joining)
        case open
    }

    /// Between `hello` and `welcome`.
    struct Joining: Sendable {
        let id: FrameID?
        let since: Instant
        /// The sync cursor that the client has sent with `hello`.
        let cursor: Bytes?
    }

    /// The progress of sending a client to its home node.
    enum Relocation: Hashable, Sendable {
        case none
        /// The client joins the `RelocationQueue` at this time, and is then `queued`.
        case due(Instant)
        case queued
        /// The client has got a `goaway` that names its home. It may stay. If it follows the
        /// advice, it has left by this time.
        case advised(until: Instant)
        /// The client has got a `goaway` because this node stops.
        case announced

        /// Whether a connection that ends now has probably followed a `goaway`.
        func isLeaving(at now: Instant) -> Bool {
            if case .advised(let time) = self { return now < time }
            return self == .announced
        }
    }

    /// The maximum size of a message before `welcome`.
    static let helloBytesMaximum = 16 << 10

    var decoder: WebSocketDecoder
    var stage: Stage
    /// Whether long polling carries the frames.
    var isPolled = false
    /// `hello` had a server key, so the stage is `greeting` until the key is looked up.
    var isCheckingKey = false
    /// The name of the server key that has begun the session.
    @OnHeap var keyName: String?
    /// Whether every message is sent back to the client, for tests of WebSocket framing.
    private(set) var isEcho = false
    /// The user's home node, according to the ring when it was last checked for this socket.
    var home: NodeID
    var requests = RequestQueue()
    /// Whether a person is using the session.
    var attention = Attention()
    /// The rate limit for `signal` frames, which are passed on to other users and not stored.
    var signals = RateLimit.ofSignals(.signals)
    /// When the last message of the client arrived.
    var lastReceivedAt: Instant
    /// When the server closes the connection, because the node stops.
    var closesAt: Instant?
    var relocation = Relocation.none
    /// When the token of `hello` expires; nil for a server key.
    var tokenExpiresAt: Instant?

    init(on node: NodeID, _ settings: GatewaySettings, at now: Instant) {
        home = node
        decoder = WebSocketDecoder(
            role: .server, limits: WebSocketLimits(messageBytesMaximum: Self.helloBytesMaximum))
        stage = .greeting(until: now + settings.helloTimeout)
        lastReceivedAt = now
    }

    /// A valid `hello` arrived.
    mutating func join(_ joining: Joining, home: NodeID) {
        stage = .joining(joining)
        self.home = home
    }

    /// `welcome` was sent, so larger messages are allowed.
    mutating func open() {
        stage = .open
        decoder.limits.messageBytesMaximum = Limits.clientMessageBytesMaximum
    }

    mutating func openAsEcho() {
        (stage, isEcho) = (.open, true)
        decoder.limits = WebSocketLimits(messageBytesMaximum: 16 << 20, fragmentsMaximum: 1 << 17)
    }

    /// When the client counts as disconnected, if nothing arrives for two and a half heartbeats.
    func silentAt(_ settings: GatewaySettings) -> Instant {
        // Multiplying and dividing a `Duration` would take 1,000 instructions for each frame.
        let silence: Duration = .nanoseconds(settings.heartbeat.nanoseconds * 5 / 2)
        return lastReceivedAt + (isPolled ? PollSession.timeout : silence)
    }

    /// When the socket must close because its token expires. That happens only if log-ins have an
    /// age limit (`accounts.logInSecondsMaximum`). Otherwise a socket outlives its token.
    func endsAt(_ settings: GatewaySettings) -> Instant? {
        settings.logInLifetime > .zero ? tokenExpiresAt : nil
    }

    func deadline(_ settings: GatewaySettings) -> Instant? {
        switch stage {
        case .greeting(let until): min(until, closesAt ?? until)
        case .joining(let joining):
            Instant.earliest(
                silentAt(settings), closesAt, joining.since + settings.announcementTimeout)
        case .open:
            Instant.earliest(
                silentAt(settings), Instant.earliest(closesAt, endsAt(settings)), relocationDueAt)
        }
    }

    private var relocationDueAt: Instant? {
        if case .due(let at) = relocation { at } else { nil }
    }

}
