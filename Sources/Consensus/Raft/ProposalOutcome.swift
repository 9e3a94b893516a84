public import Base

/// The immediate result of `RaftInstance.propose`. The directive `apply` shows later whether the
/// entries were committed.
public enum ProposalOutcome: Hashable, Sendable {
    /// The payloads are in this node's log, the first at `firstIndex`. They are committed if
    /// entries of `term` are applied at their indexes.
    case accepted(firstIndex: LogIndex, term: Term)
    case refused(ProposalRefusal)
}

/// Why nothing was appended. A refused proposal is certain to have no effect.
public enum ProposalRefusal: Hashable, Sendable {
    case notLeader(leader: NodeID?)
    /// Too many entries are uncommitted. Try again after some were committed.
    case overloaded
    /// A leadership transfer is running. Try the given node soon.
    case transferring(to: NodeID)
}
