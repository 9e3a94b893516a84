/// The role of an instance in its group (Raft §5.1; pre-candidate: thesis §9.6).
public enum RaftRole: UInt8, Hashable, Sendable {
    case follower
    /// Asks whether it could win before it starts an election with a higher term.
    case preCandidate
    case candidate
    case leader
}
