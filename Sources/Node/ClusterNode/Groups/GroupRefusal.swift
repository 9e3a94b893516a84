import Base
import Raft

/// Why a group was not changed: a code for scripts, a sentence for operators.
struct GroupRefusal: Hashable, Sendable {
    var code: String
    var message: String
    var leader: NodeID?

    init(_ code: String, _ message: String, leader: NodeID? = nil) {
        self.code = code
        self.message = message
        self.leader = leader
    }

    static func notLeader(_ leader: NodeID?, of group: ReplicaGroupID) -> GroupRefusal {
        guard let leader else {
            return GroupRefusal("not_leader", "this node knows no leader of \(group)")
        }
        return GroupRefusal("not_leader", "\(leader) leads \(group)", leader: leader)
    }

    private static func changeRunning(_ group: ReplicaGroupID) -> GroupRefusal {
        GroupRefusal(
            "change_running",
            "another change of \(group)'s configuration is in progress; try again when it is done")
    }

    private static func transferRunning(_ group: ReplicaGroupID) -> GroupRefusal {
        GroupRefusal(
            "transfer_running", "the leadership of \(group) is being transferred; try again")
    }

    init(_ refusal: ConfigurationChangeRefusal, of group: ReplicaGroupID) {
        switch refusal {
        case .notLeader(let leader): self = .notLeader(leader, of: group)
        case .changeRunning: self = .changeRunning(group)
        case .transferRunning: self = .transferRunning(group)
        case .nothingCommittedInTerm:
            self.init(
                "not_ready",
                "the new leader of \(group) has committed nothing in its term yet; try again")
        case .unknownMember(let node):
            self.init(
                "unknown_member", "\(node) has no replica of \(group); add it as a learner first")
        case .notALearner(let node):
            self.init(
                "not_a_learner",
                "\(node) is not a learner of \(group); only learners can be promoted")
        case .lagging(let node, entries: 0):
            self.init(
                "lagging",
                "\(node) has not kept up for long enough yet; try again")
        case .lagging(let node, let entries):
            self.init(
                "lagging",
                "\(node) lags by \(Self.grouped(entries)) entries; promote it when it has caught up"
            )
        case .quorumAtRisk(let silent):
            let nodes = silent.map { "\($0)" }.joined(separator: ", ")
            self.init(
                "quorum_at_risk",
                "\(group) could lose its quorum: \(nodes) did not answer recently")
        case .cannotStore(let nodes):
            self.init(
                "quorum_at_risk",
                "\(group) would need \(nodes.names), which cannot store entries now: see"
                    + " \"clusterctl problems\"")
        case .noVoters: self.init("no_voters", "\(group) would have no voter")
        case .tooManyVoters:
            self.init(
                "too_many_voters", "\(group) can have at most \(Limits.votersMaximum) voters")
        case .tooManyLearners:
            self.init(
                "too_many_learners",
                "\(group) has replicas on as many nodes as a cluster can have")
        }
    }

    init(_ refusal: TransferRefusal, of group: ReplicaGroupID) {
        switch refusal {
        case .notLeader(let leader): self = .notLeader(leader, of: group)
        case .changeRunning: self = .changeRunning(group)
        case .transferRunning: self = .transferRunning(group)
        case .unknownMember(let node):
            self.init("unknown_member", "\(node) has no replica of \(group), so it cannot lead")
        case .notAVoter(let node):
            self.init(
                "not_a_voter", "\(node) is a learner of \(group); promote it first")
        case .unreachable(let node):
            self.init(
                "unreachable",
                "\(node) did not answer recently or needs a snapshot, so it cannot lead \(group)")
        }
    }

    /// Formats 1200 as 1,200.
    private static func grouped(_ number: Int) -> String {
        var digits = String(max(0, number))
        var parts: [String] = []
        while digits.count > 3 {
            parts.append(String(digits.suffix(3)))
            digits.removeLast(3)
        }
        return ([digits] + parts.reversed()).joined(separator: ",")
    }
}
