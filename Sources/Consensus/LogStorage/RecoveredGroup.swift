public import Base

/// One group's Raft state, as recovery has read it from the write-ahead log.
public struct RecoveredGroup: Hashable, Sendable {
    /// The replica's id; `.none` if none was ever created.
    public var replica: ReplicaID
    public var term: Term
    public var vote: NodeID?
    /// The newest durable snapshot.
    public var snapshot: SnapshotReference?
    /// The entries after the snapshot, or from index 1 on, without a gap.
    public var entries: [LogEntry]
    /// Entries that the snapshot covers but that are still in the log, without a gap and ending at
    /// the snapshot's index. A follower that is a little behind can get them instead of the
    /// snapshot.
    public var retained: [LogEntry]
    /// The index before `retained`; `baseTerm` is the term of its entry. It is the snapshot's index
    /// if nothing is retained, and zero without a snapshot.
    public var baseIndex: LogIndex
    public var baseTerm: Term

    public init(
        replica: ReplicaID = .none, term: Term = .zero, vote: NodeID? = nil,
        snapshot: SnapshotReference? = nil, entries: [LogEntry] = []
    ) {
        self.replica = replica
        self.term = term
        self.vote = vote
        self.snapshot = snapshot
        self.entries = entries
        retained = []
        baseIndex = snapshot?.index ?? .zero
        baseTerm = snapshot?.term ?? .zero
    }
}
