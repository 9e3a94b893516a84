public import Base

/// The immediate result of a proposal. `apply` shows whether it was committed.
public enum ProposalOutcome: Hashable, Sendable {
    /// The payloads are in this node's log, the first at `firstIndex`. They are committed if
    /// entries of `term` are applied at their indexes.
    case accepted(firstIndex: LogIndex, term: Term)
    case refused(ProposalRefusal)
}

/// Why nothing was appended. The payloads cannot commit through this call.
public enum ProposalRefusal: Hashable, Sendable {
    case notLeader(leader: NodeID?)
    /// Too many entries are uncommitted. Try again after some were committed.
    case overloaded
    /// A leadership transfer is running. Try the given node soon.
    case transferring(to: NodeID)
}
