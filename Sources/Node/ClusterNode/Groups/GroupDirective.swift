import Base
import Placement
import Raft
import Replication
import ZooKeeperWire

/// What `GroupReconciler`, and the other code that decides about a group, wants done. The node
/// carries it out at once, in array order.
enum GroupDirective: Sendable {
    case send(GroupMessage)
    /// Hand the event to this node's replica.
    case drive(ReplicaGroupID, ReplicaEvent)
    /// Set the replica's priority in elections: 255 campaigns first, 0 last.
    case setPriority(ReplicaGroupID, UInt8)
    /// Create an empty replica on this node.
    case createReplica(ReplicaGroupID)
    /// Have this node's replica propose the entry that ends the group in a split.
    case end(GroupShare, successors: [GroupShare])
    /// Send this node's requests to that leader.
    case route(ReplicaGroupID, to: NodeID)
    /// Begin a change of the Raft configuration for which no operator waits. If Raft refuses it,
    /// the check of all groups, once a second, tries again.
    case change(ReplicaGroupID, ConfigurationChange)
    /// Write or delete a znode that tells the controller what only this node knows, such as that
    /// its disk is nearly full: see `BalanceMarks`.
    case mark(MultiOperation, for: ReplicaGroupID)
    /// Add a learner that the tables call for. No operator waits for it.
    case addLearner(ReplicaGroupID, RaftMember)
    /// Change the group's voters. Raft refuses while a new replica lags or another change runs, and
    /// the next check then tries again.
    case setVoters(ReplicaGroupID, [NodeID])
    /// Begin an operator's change (see `ManualChange`), and report to `PendingGroupChanges`.
    case propose(ConfigurationChange, for: GroupChangeRequest)
    /// Begin an operator's transfer of the leadership, and report the outcome to `GroupReconciler`.
    case transfer(for: GroupChangeRequest)
    /// As the group's leader, write one of the group's znodes. Despite the name, that can be its
    /// assignment or its recovery as well as its voters. Skip it if this node's last write for the
    /// group has no answer yet.
    case writeVoters(ReplicaGroupID, Bytes, to: ZnodePath)
    /// Like `writeVoters`, but write two znodes in one transaction: the group's present voters, and
    /// its assignment, whose `formerVoters` no longer lists the nodes that have stopped voting.
    case confirm(GroupAssignment, voters: [NodeID], of: ReplicaGroupID)
    /// Write a znode of the tables.
    case write(Bytes, to: ZnodePath, for: TableChange)
    /// Answer an operator.
    case answer(ChangeReply)
    case observe(Observation)
}
