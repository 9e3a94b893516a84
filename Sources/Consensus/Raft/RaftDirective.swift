public import Base

/// Work that `RaftInstance` gives to its caller, who carries it out in the order of the array. Each
/// directive is safe to carry out when it appears.
public enum RaftDirective: Hashable, Sendable {
    /// Make this write durable, then call `writeDidPersist` with its token. That call also reports
    /// all earlier writes as durable.
    case persist(RaftWrite)
    /// The message may be lost, delayed, duplicated or reordered.
    case send(RaftMessage, to: RaftMember)
    /// Committed entries in log order, each exactly once for this instance.
    case apply([LogEntry])
    /// The state machine may answer these reads once it has applied the entry at `at`.
    case readReady([RequestID], at: LogIndex)
    /// These reads were refused: this node does not lead, or too many reads are waiting.
    case readRefused([RequestID])
    /// Send a snapshot, because the follower needs entries that are no longer in the log. The
    /// caller must call `snapshotSendDidEnd` afterwards, also after a failure. The directive is not
    /// repeated until either that method or `peerRefusedConnection` is called.
    case sendSnapshot(to: RaftMember)
    /// For operators, and for callers that track leadership.
    case observe(RaftObservation)
}
