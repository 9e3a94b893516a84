import Coordination
public import Base
public import Settings
import ZooKeeperWire

/// Serves ZooKeeper's clients on one node: their connections, requests and watches. On the node
/// that leads the group, it also tracks which sessions are silent and expires them.
///
/// The node reports events, calls `endTurn` after all events of an iteration of its event loop (a
/// turn), and carries the directives out in order. The argument `machine` is always this node's
/// replica of the tree, in the state of the last call of `applied` and never ahead of it.
///
/// A "slot" is a connection's index in `table`. A read barrier is passed when this node has applied
/// all that was committed when it asked the leader. A "touch" tells the leader that a session's
/// client was active. A confirmed touch renews the connection's lease, the time in which its
/// session cannot have expired.
public struct CoordinationServiceInstance: Sendable {
    public let node: NodeID
    let incarnation: Incarnation
    let settings: CoordinationServiceSettings
    let passwords: SessionPasswords
    /// If nothing happens for longer than this, the process was paused.
    let pauseNanoseconds: Int64
    var table = ConnectionTable()
    var watches = WatchTable()
    var barriers = ReadBarriers()
    /// On the leader: when each session was last active.
    var tracker: SessionTracker
    /// Counts the sessions that each host has opened on this node.
    var origins = SessionOrigins()
    /// After this node has lost the leadership: the sessions that were silent throughout its term.
    var silentSessions: SilentSessions?
    /// The format that all nodes read.
    public var format = ClusterFormat.first
    /// The term of the last leader that this node has known.
    var lastTerm: Term?
    var leadership = CoordinationLeadership.unknown
    /// Counts the leaders that this node has known. Each connection notes the count when it
    /// proposes a command, and so can tell that the command went to an earlier leader.
    var leaderEpoch: UInt64 = 0
    /// Since when there has been no leader; nil while there is one.
    var leaderlessSince: Instant?
    var isReadOnlyMode = false
    /// The last entry whose effects were handled.
    var appliedThrough = LogIndex.zero
    /// The zxid in replies to reads. It is that of the last command, and not of the last log entry,
    /// because a barrier only guarantees commands. Another node that has passed a barrier may lack
    /// a later entry, such as a new leader's first one.
    var zxid: Zxid = .zero
    /// The jumps that zxids have made up to `zxid`.
    var jumps: ZxidJumps = ZxidJumps()
    /// The moment of the latest event.
    var now: Moment
    var nextTick: Instant
    /// When the leader next looks for empty containers and expired znodes.
    var nextReaping: Instant
    /// Slots with output to send, or with output that waits until their lease is renewed.
    var dirty: [Int] = []
    /// Slots whose next request may be ready.
    var ready: [Int] = []
    /// Slots whose next request waits for a barrier.
    var awaitingBarrier: [Int] = []
    /// Slots whose next request waits for the next iteration of the event loop.
    var awaitingTurn: [Int] = []
    /// Slots whose touches `endTurn` sends, because their leases are too old to allow any output.
    var awaitingTouch: [Int] = []
    /// Unconfirmed touches to the present leader, the oldest first.
    var touchRounds: [TouchRound] = []
    /// Slots of closed connections whose watches are being removed.
    var leaving: [Int] = []
    /// Connections whose handshakes wait for a leader or for log entries. There are few.
    var awaitingState: [ConnectionID] = []
    /// Sessions that were active since the last tick and whose connections are closed.
    var disconnected: [CoordinationSessionID] = []
    /// Sessions to expire once the leader has proved that it still leads.
    var expiry: PendingExpiry?
    /// An ended session's ephemeral znodes may take several commands to delete (`continueClosing`).
    /// This is the number of all ephemeral znodes when the leader proposed the last such command.
    /// The leader waits for that number to change before it proposes the next.
    var lastClosingCount: Int?
    /// Counts the read-only sessions of this node, to give each an id.
    var readOnlySessions: Int64 = 0
    /// Counts the challenges of authentication, so that each is different.
    var nonces: UInt64 = 0
    var counters = ServiceCounters()

    /// - Parameters:
    ///   - secret: the cluster's secret, from which session passwords are derived.
    ///   - moment: the present.
    public init(
        node: NodeID, incarnation: Incarnation, secret: Bytes,
        settings: CoordinationServiceSettings, at moment: Moment
    ) {
        self.node = node
        self.incarnation = incarnation
        self.settings = settings
        passwords = SessionPasswords(secret: secret)
        tracker = SessionTracker(tick: settings.tick)
        pauseNanoseconds = (settings.tick / 2).nanoseconds
        now = moment
        nextTick = moment.monotonic + settings.tick / 4
        nextReaping = moment.monotonic + settings.tick
        leaderlessSince = moment.monotonic
    }

    /// The earliest moment at which time alone would change something.
    public var nextDeadline: Instant? {
        if !awaitingTurn.isEmpty || !leaving.isEmpty || hasConfirmedTouches { return now.monotonic }
        if hasLeader, barriers.isDue(maximum: settings.barriersMaximum) { return now.monotonic }
        guard let retryAt = barriers.retryAt else { return nextTick }
        return min(nextTick, retryAt)
    }

    /// Whether this node has applied the zxid that a client has seen. It also compares with the
    /// last log entry, because a client's session can outlast the upgrade from release 0.7, which
    /// gave out the zxids of entries that are no commands.
    func hasApplied(_ seen: Zxid) -> Bool {
        let last: Zxid = max(zxid, Zxid(Int64(bitPattern: appliedThrough.rawValue)))
        return seen <= last && !jumps.hasSkipped(seen)
    }

    var hasLeader: Bool {
        switch leadership {
        case .unknown: false
        case .other, .own: true
        }
    }

    /// The term in which this node leads.
    var ownTerm: Term? {
        switch leadership {
        case .own(let term): term
        case .unknown, .other: nil
        }
    }

    // MARK: Iterations of the event loop

    /// Returns the barrier that the latest reads wait for, if there are any. `endTurn` requests it
    /// by a directive, unless the node has taken it here before. The node reports the leader's
    /// answer with `readReached` or `readFailed`.
    public mutating func takeBarrier() -> CoordinationBarrier? {
        guard hasLeader else { return nil }
        return barriers.request(maximum: settings.barriersMaximum)
    }

    /// Call this at the end of each iteration of the event loop. It sends what was written to
    /// connections, and requests one barrier for the reads of this iteration.
    public mutating func endTurn(into directives: inout [CoordinationServiceDirective]) {
        if let barrier = takeBarrier() { directives.append(.readBarrier(barrier)) }
        extendLeases(into: &directives)
        var held: [Int] = []
        for slot in dirty where table[slot].isDirty {
            guard table[slot].output.count <= settings.backlogBytesMaximum else {
                closeStuck(slot, into: &directives)
                continue
            }
            guard !holdOutput(slot) else {
                held.append(slot)
                continue
            }
            table[slot].isDirty = false
            directives.append(.send(table[slot].id, table[slot].output.take()))
        }
        dirty.removeAll(keepingCapacity: true)
        dirty += held
        // The barrier for these touches is requested in the next iteration, so that it cannot
        // overtake them.
        requestConfirmation(into: &directives)
    }

    // MARK: Writing to a connection

    /// The size of the largest reply. Requests only pause at `backlogBytesPausing` of unsent
    /// output. A larger reply on top of that could exceed `backlogBytesMaximum`, which closes the
    /// connection.
    var answerBytesMaximum: Int { settings.backlogBytesMaximum - settings.backlogBytesPausing }

    /// Appends to the output that `endTurn` sends. If that output is too large already, it appends
    /// nothing, because `endTurn` will close the connection.
    @inline(__always)
    mutating func write(_ slot: Int, _ body: (inout ByteWriter) -> Void) {
        if !table[slot].isDirty {
            table[slot].isDirty = true
            table[slot].output = ByteWriter(reserving: 256)
            dirty.append(slot)
        }
        guard table[slot].output.count <= settings.backlogBytesMaximum else { return }
        table[slot].counters.sent += 1
        counters.sent += 1
        body(&table[slot].output)
    }

    /// Closes a connection whose client leaves too much unread, and discards the pending output.
    mutating func closeStuck(_ slot: Int, into directives: inout [CoordinationServiceDirective]) {
        directives.append(.observe(.clientStuck(table[slot].id)))
        table[slot].isDirty = false
        drop(slot, into: &directives)
    }

    /// Closes a connection after its output is sent. Its session continues.
    ///
    /// Output is discarded if the lease has ended: it could grant a lock that another client has.
    mutating func drop(_ slot: Int, into directives: inout [CoordinationServiceDirective]) {
        let id = table[slot].id
        let isLate: Bool = table[slot].lease?.hasEnded(at: now.monotonic) == true
        if table[slot].isDirty, !(isLate && table[slot].isOpen) {
            directives.append(.send(id, table[slot].output.take()))
        }
        directives.append(.close(id))
        forget(slot)
    }

    /// Removes a closed connection. Its watches are removed now if they are few, and otherwise in
    /// later iterations of the event loop.
    mutating func forget(_ slot: Int) {
        if table[slot].isTouched, !table[slot].isReadOnly, let session = authenticatedSession(slot)
        {
            disconnected.append(session)
        }
        counters.outstanding -= table[slot].queue.count
        table[slot].isDirty = false
        table.remove(slot)
        if table[slot].watches.count <= Self.watchesAtOnce {
            removeWatches(slot, maximum: Self.watchesAtOnce)
        } else {
            leaving.append(slot)
        }
    }
}

/// Sessions that had been silent for too long when the leader asked for this barrier. Passing the
/// barrier proves that it still leads, and so may expire them.
struct PendingExpiry: Sendable {
    let barrier: CoordinationBarrier
    let term: Term
    let sessions: [CoordinationSessionID]
}

/// The statistics of the whole service that the four-letter word `mntr` prints.
struct ServiceCounters: Sendable {
    var received = 0
    var sent = 0
    var outstanding = 0
    var latency = LatencyCounter()
}
