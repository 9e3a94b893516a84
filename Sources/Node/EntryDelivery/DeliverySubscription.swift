import Base
import Settings

/// This node's subscription to the events of one replica group, such as new entries of its chats.
/// The group's leader streams them in batches, and the subscription moves to each new leader.
///
///     idle ──leader known──▶ asked(leader) ──first batch──▶ active(leader)
///       ▲                       │silence, link lost, other leader │
///       └───────────────────────┴─────────────────────────────────┘
struct DeliverySubscription: Sendable {
    enum State: Hashable, Sendable {
        case idle(retryAt: Instant)
        case asked(NodeID, deadline: Instant)
        case active(NodeID, deadline: Instant)
    }

    /// How a batch fits this subscription.
    enum Verdict: Hashable, Sendable {
        /// Deliver its events.
        case follows
        /// Deliver its events, and report that this node missed earlier ones after this index.
        case restarts(after: LogIndex)
        /// Deliver its events, and report that the group has lost earlier ones in a recovery.
        case recovered
        /// The subscription did not ask for it: ignore it.
        case stray
    }

    private(set) var state: State
    /// The last log index received; nil before the first batch ever.
    private(set) var cursor: LogIndex?
    /// The group's partitions. Nil for a message group until this node has read them in the
    /// cluster's tables (`ClusterTables`).
    var partitions: PartitionRange?
    /// The number of the stream that this node asked for last. Each batch names its stream, so late
    /// batches of an earlier stream can be ignored.
    private var stream: UInt32 = 0
    /// The group's latest era that this node has read in the cluster's tables. Each recovery of the
    /// group begins a new era.
    private var era = Era.first
    /// Whether the next batch is the first after a recovery, and clients here may still have
    /// entries from before that recovery.
    private var followsRecovery = false

    init(at now: Instant) { state = .idle(retryAt: now) }

    /// Whether this node has asked a leader for a stream, and waits for the first batch.
    var isAsking: Bool {
        if case .asked = state { true } else { false }
    }

    /// The leader that this node has asked, or from which it gets batches.
    var source: NodeID? {
        switch state {
        case .idle: nil
        case .asked(let node, _), .active(let node, _): node
        }
    }

    var nextDeadline: Instant {
        switch state {
        case .idle(let retryAt): retryAt
        case .asked(_, let deadline), .active(_, let deadline): deadline
        }
    }

    /// Asks for a new stream, or again for the same one if the leader was silent.
    mutating func ask(
        _ leader: NodeID, silenceMaximum: Duration, at now: Instant
    ) -> DeliverySubscribe {
        if source != leader { stream &+= 1 }
        state = .asked(leader, deadline: now + min(silenceMaximum, DeliverySettings.answerTimeout))
        return DeliverySubscribe(stream: stream, cursor: cursor)
    }

    /// Moves the cursor without delivering. Only a deliberate bug (a planted fault) calls this.
    mutating func skip(to index: LogIndex) { cursor = index }

    mutating func stop(retryAt: Instant) { state = .idle(retryAt: retryAt) }

    /// Starts again without a cursor if the group was recovered, because a recovered group may
    /// reuse its log indexes for other entries. Returns whether `era` is a new one.
    ///
    /// - Parameter isServing: whether this node serves clients, that is, is not fenced. Its clients
    ///   may then have entries that the recovery has lost, even if no batch has arrived yet.
    mutating func follow(_ era: Era, isServing: Bool, at now: Instant) -> Bool {
        guard era > self.era else { return false }
        followsRecovery = followsRecovery || cursor != nil || isServing
        (self.era, cursor, state) = (era, nil, .idle(retryAt: now))
        return true
    }

    mutating func receive<Event>(
        _ batch: DeliveryBatch<Event>, from node: NodeID, silenceMaximum: Duration, at now: Instant
    ) -> Verdict {
        guard source == node, batch.stream == stream else { return .stray }
        guard batch.from == cursor || batch.from == nil else {
            state = .idle(retryAt: now)
            return .stray
        }
        // A batch without `from` does not continue from the cursor, so events may be missing.
        let missedAfter = batch.from == nil ? cursor ?? .zero : nil
        cursor = batch.through
        state = .active(node, deadline: now + silenceMaximum)
        defer { followsRecovery = false }
        if followsRecovery { return .recovered }
        return missedAfter.map { .restarts(after: $0) } ?? .follows
    }
}
