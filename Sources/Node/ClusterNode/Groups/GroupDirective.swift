import Base
import Placement
import Raft
import Replication
import ZooKeeperWire

/// What a decision about a group wants done. The node carries it out at once, in array order.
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
    /// Begin a change for which no operator waits. The next check retries it if Raft refuses.
    case change(ReplicaGroupID, ConfigurationChange)
    /// Write or delete a znode that tells the controller a fact, such as a low disk: see
    /// `BalanceMarks`.
    case mark(MultiOperation, for: ReplicaGroupID)
    /// Add a replica for which no operator waits.
    case addLearner(ReplicaGroupID, RaftMember)
    /// Change the group's voters. Raft refuses while a new replica lags or another change runs, and
    /// the next check then tries again.
    case setVoters(ReplicaGroupID, [NodeID])
    /// Begin an operator's change (see `ManualChange`), and report to `PendingGroupChanges`.
    case propose(ConfigurationChange, for: GroupChangeRequest)
    /// Begin an operator's transfer, and report the outcome to `GroupReconciler`.
    case transfer(for: GroupChangeRequest)
    /// Write a znode with the group's voters, unless the last such write is still on its way.
    case writeVoters(ReplicaGroupID, Bytes, to: ZnodePath)
    /// Write the assignment and the report of the group's voters in one transaction, unless the
    /// last such write is still on its way.
    case confirm(GroupAssignment, voters: [NodeID], of: ReplicaGroupID)
    /// Write a znode of the tables.
    case write(Bytes, to: ZnodePath, for: TableChange)
    case answer(ChangeReply)
    case observe(Observation)
}
