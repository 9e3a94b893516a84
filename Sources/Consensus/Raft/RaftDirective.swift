public import Base

/// Work for the caller, in array order. Each directive is safe to carry out when it appears.
public enum RaftDirective: Hashable, Sendable {
    /// Make this durable, then call `writeDidPersist`. One report covers all earlier tokens.
    case persist(RaftWrite)
    /// The message may be lost, delayed, duplicated or reordered.
    case send(RaftMessage, to: RaftMember)
    /// Committed entries in log order, each exactly once for this instance.
    case apply([LogEntry])
    /// Any state that has applied the entry at `at` may answer these reads.
    case readReady([RequestID], at: LogIndex)
    /// These reads were refused: this node does not lead, or too many reads are waiting.
    case readRefused([RequestID])
    /// The follower needs entries that are no longer in the log. The directive is not repeated
    /// before `snapshotSendDidEnd`, which must follow in every case, or `peerRefusedConnection`.
    case sendSnapshot(to: RaftMember)
    /// For operators, and for callers that track leadership.
    case observe(RaftObservation)
}
