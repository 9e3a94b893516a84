public import Base

/// A change of one group's Raft state that must survive a crash.
public enum WriteAheadLogRecord: Hashable, Sendable {
    /// Consecutive entries. If the log has an entry at the first index already, they replace that
    /// entry and all later ones.
    ///
    /// - Precondition: there is at least one entry. The first one comes after the group's snapshot,
    ///   and leaves no gap in the group's log.
    case entries(ReplicaGroupID, [LogEntry])
    /// The group's term, and whom this node voted for in it.
    case hardState(ReplicaGroupID, term: Term, vote: NodeID?)
    /// A snapshot at `index`, made here or received, is durable in `file`. Entries up to `index`
    /// are no longer needed. If the log has an entry of `term` at `index`, the later entries stay.
    /// Otherwise the group's log is emptied, and starts after `index`. A snapshot that is older
    /// than the group's present one changes nothing.
    case snapshotInstalled(ReplicaGroupID, index: LogIndex, term: Term, file: FileName)
    /// Entries up to `through` are not wanted any more.
    ///
    /// - Precondition: a snapshot at or after `through` has been recorded.
    case compacted(ReplicaGroupID, through: LogIndex)
    /// A new replica of the group begins: earlier records of the group are void.
    ///
    /// - Precondition: the id is not `.none`.
    case replicaCreated(ReplicaGroupID, ReplicaID)
    /// The group's replica is removed. After a restart, the log no longer reports the group.
    case replicaRemoved(ReplicaGroupID)

    public var group: ReplicaGroupID {
        switch self {
        case .entries(let group, _): group
        case .hardState(let group, _, _): group
        case .snapshotInstalled(let group, _, _, _): group
        case .compacted(let group, _): group
        case .replicaCreated(let group, _): group
        case .replicaRemoved(let group): group
        }
    }
}

/// A snapshot that the log knows to be durable.
public struct SnapshotReference: Hashable, Sendable {
    /// The last entry that the snapshot covers.
    public let index: LogIndex
    public let term: Term
    public let file: FileName

    public init(index: LogIndex, term: Term, file: FileName) {
        self.index = index
        self.term = term
        self.file = file
    }
}
