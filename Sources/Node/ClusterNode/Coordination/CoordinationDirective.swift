import Base
import Coordination
import CoordinationService

/// What `CoordinationServer` wants from the rest of the node. The caller carries it out at once.
///
/// The directives of the ZooKeeper service inside that server are of another type, and wait in a
/// queue: see `CoordinationServer.takeDirectives`.
enum CoordinationDirective: Sendable {
    /// Send the message over the bulk connection. Of the two connections to a peer, that is the one
    /// which delivers messages in order.
    case send(CoordinationMessage, to: NodeID)
    /// A command has reached the node that its sender takes for the leader. Call
    /// `CoordinationServer.admit` to decide whether it goes into the log.
    case offer(Proposal)
    /// Give the command to this node's replica.
    case append(Proposal)
    /// Call `CoordinationServer.refuse`: a command has not got into the log on this node. The
    /// proposer is the ZooKeeper client's connection that has sent it, or the leader itself.
    case refuse(Proposer, CommandFailure)
    /// Write these voters into the group's assignment in the tables, and have Raft change to them.
    /// Call `CoordinationServer.votersChanged` with the outcome. `toPublish` is the new content of
    /// `/zookeeper/config`.
    case changeVoters([NodeID], toPublish: ServerList, for: CoordinationRequester)
}
