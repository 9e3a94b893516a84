import Base
import FaultTesting
import ZooKeeperWire

/// One ZooKeeper client, with one session after the other, each over several connections.
struct CoordinationClient: Sendable {
    enum Stage: Sendable {
        /// Not connected; connects at this moment.
        case away(until: WorldTime)
        case dialling(until: WorldTime)
        case greeting(until: WorldTime)
        case open
        /// The client has closed its last session.
        case gone
    }

    let index: Int
    /// The index among all clients in the network, where the chat clients come first.
    let place: Int
    var random: SeededRandom
    var stage: Stage
    var connection = ConnectionID(0)
    var lastConnection: UInt64 = 0
    var decoder = ZooKeeperReplyDecoder()
    var session: ConnectResponse?
    var lastXid: Int32 = 0
    var sent = FirstInFirstOut<PendingCoordinationRequest>()
    var order = SessionOrder()
    var watches = WatchBeforeData()
    /// The last known versions of the data, for conditional writes.
    var versions: [ZnodePath: Int32] = [:]
    /// Sequential znodes that the client has created.
    var numbered: [ZnodePath] = []
    /// Whether its session has its lock, as far as the client knows.
    var ownsLock = false
    var slowRead: SlowRead?
    /// Requests to send in order as soon as there is a session.
    var queuedRequests: [ZooKeeperRequest] = []
    var lastReceivedAt = WorldTime.start
    var lastSentAt = WorldTime.start
    var nextOperation = WorldTime.start
    /// The client neither acts nor reads before this time.
    var sleepsUntil = WorldTime.start
    /// Deliveries that arrived while the client slept.
    var unread: [Delivery] = []
    var wakesAt: WorldTime?
    var isFinishing = false
    var isLeaving = false
    /// The connection on which the client tries a wrong password, and the session of the other
    /// client.
    var wrongPasswordAttempt: (connection: ConnectionID, session: CoordinationSessionID)?
    var wrongPasswordDecoder = ZooKeeperReplyDecoder()

    init(index: Int, place: Int, random: SeededRandom) {
        self.index = index
        self.place = place
        self.random = random
        stage = .away(until: .start)
    }

    /// Whether no request is outstanding or queued.
    var isIdle: Bool {
        switch stage {
        case .open: sent.isEmpty && queuedRequests.isEmpty && !isLeaving
        case .gone: true
        case .away, .dialling, .greeting: false
        }
    }

    var timeout: Int64 {
        Int64(session?.timeoutMilliseconds ?? 2_000) * Nanoseconds.millisecond
    }

    func endpoint(of channel: ClientConnection.Channel, _ connection: ConnectionID) -> Endpoint {
        Endpoint(ClientConnection(place, channel, connection))
    }

    mutating func nextConnection() -> ConnectionID {
        lastConnection += 1
        return ConnectionID(lastConnection)
    }

    mutating func nextXid() -> Xid {
        lastXid += 1
        return Xid(lastXid)
    }

    /// Resets all state of the session, which has ended.
    mutating func forgetSession() {
        session = nil
        order = SessionOrder()
        watches = WatchBeforeData()
        numbered = []
        ownsLock = false
    }
}

/// Totals of the ZooKeeper clients in a run.
public struct CoordinationCounters: Hashable, Sendable {
    /// Responses received.
    public internal(set) var answersCount = 0
    /// Sessions opened, and how many of them expired.
    public internal(set) var sessionsCount = 0
    public internal(set) var expiriesCount = 0
    /// Connections to which an existing session moved.
    public internal(set) var movesCount = 0
    public internal(set) var eventsCount = 0
}
