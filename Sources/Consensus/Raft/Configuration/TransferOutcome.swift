public import Base

/// The immediate result of a request to transfer leadership. An observation reports how the
/// transfer ended.
public enum TransferOutcome: Hashable, Sendable {
    case begun
    case alreadyLeader
    case refused(TransferRefusal)
}

/// Why the transfer was refused.
public enum TransferRefusal: Hashable, Sendable {
    case notLeader(leader: NodeID?)
    case unknownMember(NodeID)
    case notAVoter(NodeID)
    /// The voter did not respond within `RaftSettings.quorumTimeout`, or needs a snapshot.
    case unreachable(NodeID)
    case changeRunning
    case transferRunning(to: NodeID)
}
