import Base
import Configuration
import SystemIO

/// One connection, as the node's thread sees it. Only its `transport` ever goes to another thread.
///
/// A class, because it owns a descriptor and several lists refer to it.
final class ShellConnection: Pollable {
    enum Phase {
        /// Dialed, but not accepted yet.
        case connecting
        case open
        /// Closed by the node. The bytes that wait are still sent.
        case draining
        /// All is sent. A close now could reset the connection before the other side has read it.
        case lingering
        /// Turned away without an answer. It is not read, and stays open for a while
        /// (`RefusalPace`), so that its client cannot come back at once.
        case refused
        case closed
    }

    /// The node stops reading from a client that has left more bytes of answers unread.
    private static let unreadBytesMaximum = 1 << 20
    /// The node is told a connection's backlog, the bytes that wait to be written, to notice slow
    /// clients. Bytes in `held` count towards it only from this size on. A report costs the node
    /// two events, and would slow a client whose socket takes everything.
    private static let heldBytesUnreported = 64 << 10

    let id: ConnectionID
    let port: NodePort
    /// The socket's descriptor, for the poll. It stays open while another thread has the transport.
    let descriptor: Int32
    /// The host that the connection came from; nil if this node has dialed.
    var host: String?
    var phase: Phase
    /// What the poll waits for.
    var interest: EventPoll.Interest = []
    /// The address that this node is dialing, until the connection is established.
    var dial: PeerAddresses.Dial?

    /// The socket with its TLS session and its queue of unsent bytes.
    private let ownTransport: Transport
    /// A `ConnectionWorker` has the transport.
    private(set) var isHandedOver = false
    /// The first byte will tell whether the other side speaks TLS.
    var awaitsFirstByte = false
    /// Bytes for this connection that must wait, because the transport is handed over or it is not
    /// known yet whether to encrypt them.
    private var held: [Bytes] = []
    private var heldBytes = 0
    /// Something was appended since the last flush.
    var isDirty = false
    /// What the kernel did not accept at the last write.
    var queuedBytes = 0
    /// The backlog that the node was told last.
    var reportedBacklog = 0

    /// What the poll has reported, and no read has taken yet.
    var input = UnreadInput()
    /// Whether it is in the shell's list of clients to read in this iteration, `readyClients`.
    var isListed = false
    /// Whether any bytes have come from the other side, and whether the node has sent any.
    var wasRead = false
    var wasAnswered = false
    /// Whether the other side has closed its sending direction.
    var isHalfClosed = false
    /// The node asked not to read from it for now.
    var isPaused = false
    /// Limits the share of the node's thread that reading this connection may take.
    var budget = TimeBudget()
    /// Whether the connection is throttled, because its time budget is used up.
    var isResting = false
    /// Whether it waits in the `FairQueue` to be read.
    var isQueued = false
    /// Its virtual time in that queue. The connection with the lowest tag is read first.
    var tag = Int64.min
    /// Classifies the client by its last reads, and chooses the size of the next one under load.
    var reads = ReadPattern()
    /// True during a read whose messages the node must refuse, because they have waited too long on
    /// an overloaded node.
    var refusesMessages = false

    init(id: ConnectionID, port: NodePort, socket: consuming StreamSocket, phase: Phase) {
        self.id = id
        self.port = port
        descriptor = socket.descriptor
        ownTransport = Transport(socket)
        self.phase = phase
    }

    var transport: Transport {
        invariant(!isHandedOver, "another thread has \(id)")
        return ownTransport
    }

    var speaksHTTP: Bool { port == .client || port == .admin }

    /// Whether the node, if it closes this connection now, turns it away (`Phase.refused`). That is
    /// so for an incoming peer that it has never answered, and a ZooKeeper client that it has
    /// neither read nor answered.
    var isUnwelcome: Bool {
        host != nil && !wasAnswered && (port == .peer || port == .coordination && !wasRead)
    }

    // MARK: Reading

    /// Whether the socket should be read now.
    var wantsBytes: Bool {
        guard phase != .refused, !isHalfClosed, !isResting else { return false }
        return phase != .open
            || !isPaused && (!speaksHTTP || queuedBytes <= Self.unreadBytesMaximum)
    }

    /// The events to poll for. The poll reports a client's input only once (edge-triggered). So
    /// clients that wait in the queue or for another thread can stay in the poll, and do not keep
    /// peers out of its results. A paused or resting client is not polled for input, so that its
    /// packets do not wake the node.
    var wantedInterest: EventPoll.Interest {
        var interest: EventPoll.Interest = port == .peer ? [] : .changesOnly
        if wantsBytes { interest.insert(.reading) }
        if phase == .connecting || queuedBytes > 0 { interest.insert(.writing) }
        return interest
    }

    /// Whether the client must be read or dropped, and is not yet in `readyClients` or the
    /// `FairQueue`.
    var needsListing: Bool {
        guard port != .peer, !isListed, !isQueued, !isHandedOver else { return false }
        return input.isBroken || input.isReadable && wantsBytes
    }

    var kind: OverloadControl.ClientKind {
        if port == .admin { return .admin }
        if !wasRead { return .new }
        guard reads.isOrdinary else { return .other }
        return port == .coordination ? .quietZooKeeper : .ordinary
    }

    // MARK: Writing

    var backlogBytes: Int {
        queuedBytes + (heldBytes < Self.heldBytesUnreported ? 0 : heldBytes)
    }

    /// Whether bytes wait for the other side's first byte or handshake.
    var awaitsHandshake: Bool { !held.isEmpty || transport.tls?.hasUnsent == true }

    func append(_ bytes: Bytes) {
        wasAnswered = true
        guard isHandedOver || awaitsFirstByte else { return transport.append(bytes) }
        held.append(bytes)
        heldBytes += bytes.count
    }

    /// Passes the held bytes to the transport. Returns whether there were any.
    @discardableResult
    func releaseHeld() -> Bool {
        guard !held.isEmpty else { return false }
        for bytes in held { transport.append(bytes) }
        (held, heldBytes) = ([], 0)
        return true
    }

    // MARK: Other threads

    /// Whether another thread may write to this client. Not while its socket is full, because the
    /// poll says when to write again. Nor while it waits to be read, or steady pushes could keep it
    /// from ever being read.
    var canHandOverWrite: Bool {
        port == .client && phase == .open && !isHandedOver && queuedBytes == 0 && !isListed
            && !isQueued && transport.hasUnsent
    }

    /// Whether another thread may do the TLS handshake. Only chat clients qualify, because
    /// operators and peers must not wait behind a storm of clients.
    var canHandOverHandshake: Bool {
        port == .client && queuedBytes == 0 && transport.isInHandshake
    }

    func handOver() -> ConnectionWorker.Task {
        defer { isHandedOver = true }
        return ConnectionWorker.Task(connection: id, transport: transport)
    }

    func takeBack() {
        isHandedOver = false
        queuedBytes = transport.queuedBytes
    }
}
