public import Base
import FaultTesting
public import Raft

/// A voter grants its vote to one candidate per term, even if its process restarts (Raft §5.2).
public struct VotesOnce: Sendable {
    private struct Vote: Hashable {
        let group: ReplicaGroupID
        let term: Term
        /// A node that has lost its disk is a new voter.
        let voter: RaftMember
    }

    private var candidates: [Vote: RaftMember] = [:]

    public init() {}

    var votesCount: Int { candidates.count }

    /// Reads a message between two nodes. Messages also show votes that a restarted process has
    /// forgotten. Only the node of the candidate counts here, as in Raft's stored vote.
    public mutating func record(
        _ message: RaftMessage, group: ReplicaGroupID, from sender: Int,
        _ replicaID: ReplicaID = .none, to receiver: Int, into violations: inout [Violation]
    ) {
        let voter = RaftMember(node: NodeID(UInt16(sender + 1)), replica: replicaID)
        switch message {
        // A candidate has voted for itself.
        case .voteRequest(let request):
            recordVote(of: voter, for: voter, in: request.term, of: group, into: &violations)
        case .voteResponse(let response) where response.isGranted:
            let candidate = RaftMember(node: NodeID(UInt16(receiver + 1)), replica: .none)
            recordVote(of: voter, for: candidate, in: response.term, of: group, into: &violations)
        case .voteResponse, .preVoteRequest, .preVoteResponse, .append, .appendResponse,
            .heartbeat, .heartbeatResponse, .timeoutNow, .announcement, .removalNotice,
            .bootstrapProbe, .bootstrapProbeResponse:
            break
        }
    }

    mutating func recordVote(
        of voter: RaftMember, for candidate: RaftMember, in term: Term, of group: ReplicaGroupID,
        into violations: inout [Violation]
    ) {
        let vote = Vote(group: group, term: term, voter: voter)
        guard let other = candidates[vote] else {
            candidates[vote] = candidate
            return
        }
        guard other != candidate else { return }
        violations.append(
            Violation(
                "VotesOnce",
                "\(voter) voted for \(other) and for \(candidate) in \(term) of \(group)"))
    }

    /// The candidate that got this vote; nil if the voter has sent none in the term.
    func candidate(of voter: RaftMember, in term: Term, of group: ReplicaGroupID) -> RaftMember? {
        candidates[Vote(group: group, term: term, voter: voter)]
    }
}
