public import Base

/// What a voter must never forget: its current term and its vote in that term (Raft Fig. 2).
public struct HardState: Hashable, Sendable {
    public let term: Term
    /// Nil if the node did not vote in `term`.
    public let vote: NodeID?

    public init(term: Term, vote: NodeID?) {
        self.term = term
        self.vote = vote
    }

    /// The state of a new replica.
    public static let initial = HardState(term: .zero, vote: nil)
}
