import Base
import Settings

/// This node's subscription to one group, wherever that group's leader is.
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
    /// Nil for a message group until this node has read the tables.
    var partitions: PartitionRange?
    /// The number of the stream that it asked for last.
    private var stream: UInt32 = 0
    /// The group's latest era in the cluster's tables. Each recovery of the group begins a new era.
    private var era = Era.first
    /// Whether the next batch is the first after a recovery, and clients here may still have
    /// entries from before that recovery.
    private var followsRecovery = false

    init(at now: Instant) { state = .idle(retryAt: now) }

    /// Whether it has asked a leader, and waits for the answer.
    var isAsking: Bool {
        if case .asked = state { true } else { false }
    }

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
        let missedAfter = batch.from == nil ? cursor ?? .zero : nil
        cursor = batch.through
        state = .active(node, deadline: now + silenceMaximum)
        defer { followsRecovery = false }
        if followsRecovery { return .recovered }
        return missedAfter.map { .restarts(after: $0) } ?? .follows
    }
}
