import Base
import Coordination
import CoordinationService

/// What `CoordinationServer` wants from the rest of the node. The caller carries it out at once.
///
/// What the service itself wants waits in a queue, see `CoordinationServer.takeDirectives`.
enum CoordinationDirective: Sendable {
    /// Send the message over the bulk connection.
    case send(CoordinationMessage, to: NodeID)
    /// This node should be the leader. Call `admit` with the state of its log.
    case offer(Proposal)
    /// Give the command to this node's replica.
    case append(Proposal)
    /// Call `refuse`: a command of this proposer does not reach the log here.
    case refuse(Proposer, CommandFailure)
    /// Assign these voters, and change to them. Call `votersChanged` with the outcome.
    case changeVoters([NodeID], toPublish: ServerList, for: CoordinationRequester)
}
