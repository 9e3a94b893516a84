import Base
import Placement
import Raft

/// The first step of an operator's change of a group's voters or learners.
///
/// The assignment is the list of wanted voters in the coordination tree. A leader always moves the
/// voters towards the assignment, so it would undo a change that the assignment lacks. New voters
/// therefore go into the assignment first, and Raft begins the change when the tree has them. If
/// the leader dies in between, the next one follows the assignment.
///
/// No node remembers an order, so a crash cannot lose one, and a former leader cannot write an old
/// one.
///
/// - Changes of voters need the coordination group. `add-learner` and the removal of a learner do
///   not, because the assignment lists no learners.
/// - If Raft cannot begin after the write, the answer is `begun`, and a leader follows the
///   assignment as in any move. A demoted voter then loses its replica, except in the coordination
///   group.
enum ManualChange: Sendable {
    /// The assignment can stay: Raft refuses the change, or it affects only learners, or it is a
    /// step towards the assigned voters.
    case propose
    case assign(GroupAssignment)
    case refuse(ConfigurationChangeRefusal)

    /// - Parameter unableToStore: the nodes whose disks are full or hang.
    init(
        _ change: ConfigurationChange, of group: GroupFacts, unableToStore: [NodeID],
        at now: Instant
    ) {
        self = .propose
        guard var trial = group.raft else { return }
        // Try the change on a copy of Raft first, so that no assignment is written for a change
        // that Raft would refuse.
        let before = trial.configuration.voterNodes
        var unused: [RaftDirective] = []
        let outcome = trial.change(change, unableToStore: unableToStore, at: now, into: &unused)
        guard case .accepted = outcome else { return }
        let after = trial.configuration.voterNodes
        // The tables have no assignment for the group yet. Until they do, a change of voters gets
        // the refusal that means "try again soon".
        guard let current = group.assignment else {
            if after != before { self = .refuse(.nothingCommittedInTerm) }
            return
        }
        var wanted = Set(current.voters).subtracting(before.filter { !after.contains($0) })
            .union(after.filter { !before.contains($0) })
        switch change {
        // The node may still be a learner that the assignment wants as a voter, so take it out.
        case .remove(let node): wanted.remove(node)
        case .setVoters: wanted = Set(after)
        case .addLearner, .promote, .demote, .swap: break
        }
        guard wanted != Set(current.voters) else { return }
        // Refuse while the voters have not reached the last assignment, or a split is in progress.
        guard before == current.voters, current.successors.isEmpty else {
            self = .refuse(.changeRunning)
            return
        }
        var next = current.next(voters: after, leader: current.preferredLeader)
        // This marks the voters as an operator's choice, which the controller does not balance.
        next.orderedEpoch = next.epoch
        self = .assign(next)
    }
}
