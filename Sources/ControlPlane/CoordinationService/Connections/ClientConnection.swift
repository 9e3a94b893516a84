import Coordination
import Base
import ZooKeeperWire

/// The state of one client's connection: its requests, replies and watches.
///
/// ```
/// fresh ──handshake──▶ waiting ──has caught up──▶ opening ──applied──▶ open ──▶ closed
///   └──four-letter word──▶ answeringWord           └──refused──▶ closed
/// ```
struct ClientConnection: Sendable {
    enum Stage: Sendable {
        /// The client has sent neither a handshake nor a four-letter word yet.
        case fresh
        /// A four-letter word, such as `ruok`, is being answered.
        case answeringWord
        /// The handshake waits for a leader, and until this node has applied the last zxid that the
        /// client has seen. If that zxid is still missing after the read barrier `barrier`, when
        /// this node has applied all that was committed, the cluster has lost it.
        case waiting(ConnectRequest, since: Instant, barrier: CoordinationBarrier)
        /// The command that opens or resumes the session is proposed, and not applied yet.
        case opening(ConnectRequest)
        case open
    }

    let id: ConnectionID
    /// The client's address and port, such as `127.0.0.1:36880`, for operators.
    let address: Bytes
    /// The client's address alone, such as `127.0.0.1`.
    let host: Bytes
    /// Whether this is the node's own session, to which the limits for each host do not apply.
    var isInternal = false
    /// The index of the host's `HostUsage` in the `ConnectionTable`.
    var account = 0
    /// The bytes of an incomplete request in `decoder`, as last added to the host's usage.
    var unfinishedBytes = 0
    /// False once the connection is closed, and in a free slot of the `ConnectionTable`.
    var isLive = true
    var stage = Stage.fresh
    var decoder: ZooKeeperFrameDecoder
    var output = ByteWriter()
    /// Whether `output` has bytes that are still to be sent. `endTurn` sends them.
    var isDirty = false
    var queue = RequestQueue()
    /// The number of the last proposed command.
    var sequence: Int32 = 0
    /// The service counts the leaders that this node has known, and this was its count when the
    /// last command was proposed. If the count has risen since, unanswered commands went to an
    /// earlier leader and may be lost. A failed command sets this to 0, which has the same effect.
    var leaderEpoch: UInt64 = 0
    /// The unanswered commands were proposed on condition that they reach the log only in this Raft
    /// term. So those that were lost can be proposed again later, without being applied twice. Nil
    /// if there was no such condition: the connection is then closed if they may be lost.
    var proposalTerm: Term?
    /// The next request waits for a read barrier: until this node has applied all that was
    /// committed when it asked the leader.
    var isAwaitingBarrier = false
    /// The replies of this iteration of the event loop are so large that the next reply waits for
    /// the next iteration.
    var isAwaitingTurn = false
    /// The client does not read fast enough, so no request is served.
    var isBacklogged = false
    /// The socket's unsent output, as last reported.
    var backlogBytes = 0
    /// The node has stopped reading the socket, because too many requests are unanswered or the
    /// connection `isBacklogged`.
    var isPaused = false
    var session = CoordinationSessionID.none
    var timeoutMilliseconds: Int32 = 0
    /// Who the client is, for the access control lists of znodes.
    var identities: [AccessIdentity]
    /// A read-only session that only this node knows, while there is no leader.
    var isReadOnly = false
    /// Reads are answered without a read barrier.
    var readsLocally = false
    var sasl: DigestExchange?
    /// A nonce for the auth scheme `rookery`, by which the cluster's own programs identify
    /// themselves. The next auth packet of that scheme must answer it.
    var challenge: Bytes?
    var watches: [ZnodePath: WatchKinds] = [:]
    /// The approximate bytes that `watches` takes in memory.
    var watchBytes = 0
    /// A ping waits for a leader. One reply answers any number of them.
    var isPingPending = false
    /// When the last frame was complete, or the first byte of the next request arrived.
    var lastReceivedAt: Instant
    /// Whether the client has sent anything since this node last told the leader which sessions are
    /// alive.
    var isTouched = false
    /// Keeps this node from answering a client whose session the leader may soon expire. Nil for a
    /// read-only connection, and for the node's own session, for which the node fences itself
    /// instead.
    var lease: SessionLease?
    var counters: ConnectionCounters

    init(
        _ id: ConnectionID, address: Bytes, host: Bytes, identities: [AccessIdentity],
        at moment: Moment
    ) {
        self.id = id
        self.address = address
        self.host = host
        self.identities = identities
        decoder = ZooKeeperFrameDecoder()
        lastReceivedAt = moment.monotonic
        counters = ConnectionCounters(establishedAt: moment.wall)
    }

    /// The content of a free slot.
    static var vacant: ClientConnection {
        var connection = ClientConnection(
            ConnectionID(0), address: Bytes(), host: Bytes(), identities: [],
            at: Moment(monotonic: Instant(nanoseconds: 0), wall: WallTime(milliseconds: 0)))
        connection.isLive = false
        return connection
    }

    var isOpen: Bool {
        if case .open = stage { true } else { false }
    }

    var takesRequests: Bool {
        switch stage {
        case .fresh, .waiting, .opening, .open: true
        case .answeringWord: false
        }
    }

    /// What operators are told when the client's stream cannot be decoded.
    func observation(of failure: ZooKeeperStreamFailure) -> CoordinationServiceObservation {
        // The first bytes of another protocol, such as `GET `, read as a large length too.
        if case .fresh = stage { return .strangeBytes(id) }
        guard case .length(let length) = failure, length > 0 else { return .strangeBytes(id) }
        return .requestTooLarge(id, bytes: Int(length))
    }

    /// Returns the number for the next command.
    mutating func nextSequence() -> Int32 {
        sequence &+= 1
        return sequence
    }
}
