import Base
import FaultTesting
import Raft

/// At most one leader per group and term (Raft Fig. 3).
struct ElectionSafety: Sendable {
    private struct LeaderTerm: Hashable {
        let group: ReplicaGroupID
        let term: Term
    }

    private var leaders: [LeaderTerm: RaftMember] = [:]
    private(set) var electionsCount = 0

    mutating func record(
        leader: RaftMember, of group: ReplicaGroupID, in term: Term,
        into violations: inout [Violation]
    ) {
        let leaderTerm = LeaderTerm(group: group, term: term)
        guard let other = leaders[leaderTerm] else {
            electionsCount += 1
            leaders[leaderTerm] = leader
            return
        }
        guard other != leader else { return }
        violations.append(
            Violation("ElectionSafety", "\(other) and \(leader) both led \(group) in \(term)"))
    }
}
