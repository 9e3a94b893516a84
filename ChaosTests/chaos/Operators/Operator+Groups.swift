import AdminWire
import Base
import FaultTesting

/// Changes of a replica group's voters and learners.
extension Operator {
    /// What a node is in a replica group. The raw value is the `value` of `changeMembers`.
    enum Standing: Int64, CaseIterable {
        case outsider = 0
        case learner = 1
        case voter = 2
    }

    /// Nil while the group has no leader, or is changing its voters (Raft's joint configuration).
    func standing(of node: NodeID, in group: ReplicaGroupID) -> Standing? {
        guard let status = run.watch.leadership(of: group), !status.isJoint else { return nil }
        guard let member = status.members.first(where: { $0.node == node }) else {
            return .outsider
        }
        return member.standing == .learner ? .learner : .voter
    }

    /// Runs the event loop until the leader of the group has reported again.
    func lookAgain(at group: ReplicaGroupID) throws(ChaosFailure) {
        let since = run.now
        _ = try run.turns.holds(within: .seconds(3)) {
            let leader = run.watch.leadership(of: group)?.node
            return leader.flatMap { run.watch.reports[$0] }.map { $0.at >= since } ?? false
        }
    }

    /// Makes the node a voter, a learner or an outsider of the group. It retries the commands,
    /// since other faults and a lagging learner make the leader reject them for a while.
    func make(
        _ node: NodeID, _ wanted: Standing, of group: ReplicaGroupID,
        within timeout: Duration = Self.timeout
    ) throws(ChaosFailure) -> Bool {
        var failure = "the group has no leader"
        let isDone = try run.turns.holds(within: timeout) { () throws(ChaosFailure) in
            guard let present = standing(of: node, in: group) else { return false }
            if present == wanted { return true }
            let action = Self.action(from: present, towards: wanted)
            let result = try run.clusterctl(["group", action.rawValue, "\(group)", "\(node)"])
            failure = "clusterctl group \(action.rawValue): \(result.summary)"
            try lookAgain(at: group)
            // The controller may undo a removal before the next report.
            return action == .remove && result.isSuccess && standing(of: node, in: group) != .voter
        }
        return isDone || step.refuse("\(node) became no \(wanted) of \(group): \(failure)")
    }

    private static func action(from present: Standing, towards wanted: Standing)
        -> GroupChange.Action
    {
        switch (present, wanted) {
        case (_, .outsider): .remove
        case (.outsider, _): .addLearner
        case (_, .learner): .demote
        case (_, .voter): .promote
        }
    }
}
