public import Base
public import Raft

/// Passes changes of the group's configuration and leader on to Raft; `RaftInstance` documents each
/// method. `translate` then handles the directives that Raft has returned.
extension ReplicaInstance {
    public mutating func change(
        _ change: ConfigurationChange, unableToStore: [NodeID] = [], at now: Instant,
        into directives: inout [ReplicaDirective]
    ) -> ConfigurationChangeOutcome {
        guard !isStopped else { return .refused(.notLeader(leader: nil)) }
        let outcome = raft.change(
            change, unableToStore: unableToStore, at: now, into: &raftDirectives)
        translate(at: now, into: &directives)
        return outcome
    }

    public mutating func transferLeadership(
        to node: NodeID, at now: Instant, into directives: inout [ReplicaDirective]
    ) -> TransferOutcome {
        guard !isStopped else { return .refused(.notLeader(leader: nil)) }
        let outcome = raft.transferLeadership(to: node, at: now, into: &raftDirectives)
        translate(at: now, into: &directives)
        return outcome
    }

    public mutating func setPriority(_ priority: UInt8) { raft.setPriority(priority) }

    public mutating func setDelays(_ delays: RaftDelays) { raft.setDelays(delays) }

    /// Answers all waiting requests, because the replica has stopped or is about to be removed.
    /// Commands that are already in the log may still be committed, so they get `unknown`. All
    /// other requests get `notLeader`.
    public mutating func abandon(into directives: inout [ReplicaDirective]) {
        while let waiting = pending.removeFirst() {
            directives.append(.reply(waiting.requester, .unknown))
        }
        refuseHeld(into: &directives)
        for query in reads.takeAll() + queuedQueries + queuedCommands {
            directives.append(.reply(query.requester, .notLeader(leader: leader)))
        }
        queuedQueries = []
        queuedCommands = []
    }
}
