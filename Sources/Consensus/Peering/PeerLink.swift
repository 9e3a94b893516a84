import Base

/// A link: one of the two connections (channels) to one peer, with its state across reconnections.
/// One channel carries Raft messages, and the other one requests, deliveries and snapshots.
/// `greeting` is the handshake, in which the dialer sends a hello, gets a challenge, exchanges a
/// ping and a pong, sends its proof of the cluster's secret and gets a welcome. The ping and the
/// pong are large, to show that the path carries packets of full size.
///
///     idle ──dial──▶ dialing ──connected──▶ greeting ──welcomed──▶ open
///       ▲               │failed                │refused, late         │closed, stuck
///       └───retryAt─────┴──────────────────────┴──────────────────────┘
///
/// The node with the smaller id dials; the other one only probes, that is, connects and closes
/// again, to learn whether the peer's process is gone.
struct PeerLink: Sendable {
    enum State: Sendable {
        case idle(retryAt: Instant)
        /// The deadline is needed because a host that is gone does not answer, and the kernel would
        /// go on trying for two minutes.
        case dialing(ConnectionID, deadline: Instant)
        /// The dialer has sent its hello. Only the dialer has this state: the acceptor's link stays
        /// as it is until the dialer's proof has arrived.
        case greeting(ConnectionID, Greeting)
        case open(ConnectionID, peer: Incarnation)
    }

    /// The dialer's state during the handshake.
    struct Greeting: Sendable {
        var deadline: Instant
        var ownNonce: PeerNonce
        /// The peer's process; 0 until the challenge has named it.
        var peer: Incarnation
        /// The dialer's proof of the secret, which it sends when the pong has arrived.
        var proof: PeerProof?
        var provedAt: Instant?
        /// The cluster ids in the challenge and in the proof.
        var ids = (peer: ClusterID.unknown, own: ClusterID.unknown)
    }

    /// The results of the checks that the present connection gets once a second.
    struct Watch: Sendable {
        /// When the next check is due; nil until the link has opened.
        var checkAt: Instant?
        /// Checks since the last byte arrived.
        var silentChecks = 0
        /// Checks in a row at which a relay would have been far quicker.
        var laggingChecks = 0
    }

    /// A relay: the connection leads through a third node, the helper.
    struct Detour: Sendable {
        let helper: NodeID
        /// The dialer has announced this nonce to the helper, which recognises the connection by
        /// it.
        let nonce: PeerNonce
    }

    let peer: NodeID
    let channel: PeerChannel
    /// Whether this node is the one that dials.
    let dials: Bool
    var state: State
    /// Since when a direct connection has worked, or has not.
    var since: Instant
    /// The state of the direct path, even while the link is relayed.
    var condition = PeerLinkStatus.Condition.down
    /// Why the last direct handshake failed.
    var refusal: PeerLinkStatus.Refusal?
    var watch = Watch()
    /// How the present connection, or the attempt, reaches the peer; nil if directly.
    var detour: Detour?
    /// The helper of the last connection that opened, and how many more attempts may skip the
    /// direct path for it. Nil if that connection was direct.
    var lastRelay: (helper: NodeID, attemptsLeft: Int)?
    /// While the link is relayed: when to test next whether the peer can be reached directly.
    var directAt: Instant?
    /// The cluster format of the present connection, as its acceptor chose it.
    var format: ClusterFormat = PeerFrame.commonFormat
    /// What the peer has last said of its cluster's id on the present connection.
    var peerID = ClusterID.unknown
    /// The peer's process with which the link was last open.
    var lastPeer: Incarnation?
    /// When the last frame of the present connection arrived.
    var heardAt: Instant?
    /// Whether the peer's process is known to take part in replica groups. If so, no second process
    /// with the same node id may replace it while it lives.
    var isConfirmed = false
    /// Whether the peer's port has refused a connection since the link was last open. That is
    /// reported only once.
    var isFoundGone = false
    /// When the side that does not dial probes again whether a process listens.
    var probeAt: Instant?
    /// Failed dials or probes in a row. Each makes the next wait longer.
    var failures = 0
    var decoder = PeerFrameDecoder()
    /// Bytes that the present connection's socket has not taken.
    var backlogBytes = 0

    var connection: ConnectionID? {
        switch state {
        case .idle: nil
        case .dialing(let connection, _): connection
        case .greeting(let connection, _): connection
        case .open(let connection, _): connection
        }
    }

    var isOpen: Bool {
        if case .open = state { true } else { false }
    }

    var nextDeadline: Instant? {
        switch state {
        case .idle(let retryAt): dials ? retryAt : probeAt
        case .dialing(_, let deadline): deadline
        case .open: Instant.earliest(watch.checkAt, directAt)
        case .greeting(_, let greeting): greeting.deadline
        }
    }

    mutating func record(_ found: PeerLinkStatus.Condition, at now: Instant) {
        if (found == .works) != (condition == .works) { since = now }
        if found == .works { refusal = nil }
        condition = found
    }

    mutating func record(_ refusal: PeerLinkStatus.Refusal, at now: Instant) {
        record(.down, at: now)
        self.refusal = refusal
    }
}
