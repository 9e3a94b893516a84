public import Base
public import ChatWire

/// Nodes, credentials, limits and timeouts of a client.
public struct ChatClientSettings: Sendable {
    /// Which entries the client hands to the app.
    public enum Following: Hashable, Sendable {
        /// Pushed entries as they arrive, without fetching missing ones or dropping duplicates. For
        /// load tests.
        case pushes
        /// Every entry from the first connection on, in order and once.
        case fromNow
        /// Every entry that the user may see, in order and once.
        case fromBeginning
    }

    /// At least one node. The first one to try is random; after a failure the next one follows.
    public var nodes: [ServerAddress]
    /// The first node to try: the user's home node, from `GET /v1/gateway`. Nil for a random one.
    public var home: ServerAddress?
    public var token: Bytes
    public var device: DeviceID?
    public var following = Following.fromNow
    /// Which receipts the client asks for in large chats.
    public var receipts = ReceiptMode.each
    /// Whether the client reports typing, signals and the like, as `ChatClientReport.notice`.
    public var reportsNotices = false
    /// A message can name its predecessor in `follows`, and gets the error `out_of_order` while
    /// that is not stored. If this is true, the client reports the error as a refusal. Otherwise it
    /// retries the message, which never ends if the predecessor was refused.
    public var reportsOutOfOrder = false
    /// Whether the shell can keep two connections open. The client then leaves a working node only
    /// when its home node has accepted it.
    public var allowsSecondConnection = false
    /// The server's clock minus the client's, until a node tells its time.
    public var clockOffsetMilliseconds: Int64 = 0
    /// The largest number of sends without an answer. Further messages are queued.
    public var sendsOutstandingMaximum = 64
    /// The largest number of unacknowledged messages. Further ones are not accepted.
    public var sendsQueuedMaximum = 10_000
    /// The time limit for opening a session: the TCP connection, the upgrade to a WebSocket and the
    /// frame `welcome` together.
    public var greetingTimeout = Duration.seconds(10)
    /// The time limit for an answer. After it the client tries another node.
    public var answerTimeout = Duration.seconds(10)
    /// The longest interval between pings. `welcome.heartbeat_ms` may ask for a shorter one.
    public var heartbeatMaximum = Duration.seconds(30)
    /// The connection counts as dead if no bytes arrive for this long after a ping.
    public var pongTimeout = Duration.seconds(10)
    /// The first delay after a failure is random between 0 and this. Each further failure doubles
    /// that upper bound, up to `backoffMaximum`.
    public var backoffMinimum = Duration.milliseconds(100)
    public var backoffMaximum = Duration.seconds(5)

    public init(nodes: [ServerAddress], token: Bytes) {
        self.nodes = nodes
        self.token = token
    }
}
