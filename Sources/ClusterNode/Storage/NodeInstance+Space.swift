import Base
import CoordinationService
import HistoryStorage
import LogStorage
import Peering
import Raft
import Replication
import Settings

/// What a node does while its disk is low or full.
///
/// A full disk takes no commands, neither from clients nor from leaders on other nodes. Terms,
/// votes, configurations and rules are small and still written, so the node keeps its place in its
/// groups, can lead them and serves reads. The coordination group keeps the nodes registered, so it
/// goes on until the reserve is nearly used up.
extension NodeInstance {
    func takesCommands(in group: ReplicaGroupID) -> Bool {
        storage.level < .full
            || group == plan.coordinationGroup?.id && !storage.isReserveSpent
    }

    /// Why a leader here takes no commands; nil if it does. Seals that wait for the disk hold
    /// memory, so they stop their group.
    func refusalOfCommands(in group: ReplicaGroupID) -> RequestResult? {
        guard takesCommands(in: group) else { return .diskFull }
        guard replicas.isBackedUp(group) else { return nil }
        return history.isOutOfSpace ? .diskFull : .overloaded
    }

    /// Whether the command of a client of the coordination service may go into the log. A node's
    /// own session only registers it and writes the cluster's tables.
    func takesCommand(of stream: CoordinationStream) -> Bool {
        guard storage.level == .full else { return true }
        guard !storage.isReserveSpent else { return false }
        return switch stream {
        case .housekeeping: true
        case .connection(let connection): ClusterSession.isOwn(connection)
        }
    }

    /// As much of a message to a replica here as may be handled. Commands that are left out look
    /// lost to the leader, which sends them again.
    ///
    /// A new leader serves no reads before the commands that it has inherited are committed. So the
    /// reserve takes those.
    mutating func fitting(
        _ message: RaftMessage, from leader: NodeID, in group: ReplicaGroupID
    ) -> RaftMessage? {
        guard case .append(let request) = message, let refusal = refusalOfCommands(in: group) else {
            return message
        }
        let takesInherited = !storage.isReserveSpent
        let entries = request.entries.prefix { entry in
            entry.kind != .command
                || takesInherited && entry.term < request.term && entry.index > request.commit
        }
        guard entries.count < request.entries.count else { return message }
        if refusal == .diskFull, storage.format >= .rules {
            peers.send(
                PeerSection(kind: .noSpace, group: group, body: Bytes()), to: leader,
                over: .consensus)
        }
        guard !entries.isEmpty else { return nil }
        let previous = SnapshotPosition(index: request.previousIndex, term: request.previousTerm)
        return .append(
            RaftMessage.AppendRequest(
                term: request.term, previous: previous, commit: request.commit,
                round: request.round, entries: Array(entries)))
    }

    /// The follower says so again each time that it is sent the commands.
    mutating func noteFullPeer(_ node: NodeID, in group: ReplicaGroupID, at now: Instant) {
        guard replicas.isLeader(of: group) else { return }
        fullPeers[group, default: SortedMap()][node] = now + .milliseconds(1_500)
    }

    /// A command that no majority can store is refused, or its client would wait in vain.
    func refusalOfPeers(in group: ReplicaGroupID, at moment: Moment) -> RequestResult? {
        guard let full = fullPeers[group] else { return nil }
        let voters = router.voters(of: group)
        let count = voters.count { full[$0].map { $0 > moment.monotonic } ?? false }
        return count > 0 && 2 * count >= voters.count ? .diskFull : nil
    }

    /// Asks the voters of the groups that this node leads to take over. Who has space claims them.
    mutating func offerLeaderships(at moment: Moment) {
        guard storage.level > .ample, storage.format >= .rules else { return }
        for group in replicas.groups where replicas.isLeader(of: group) {
            guard reconciler.canTransfer(group, at: moment.monotonic),
                let raft = replicas.raft(of: group)
            else { continue }
            for follower in raft.followers where follower.isVoter {
                peers.send(
                    PeerSection(kind: .offer, group: group, body: Bytes()), to: follower.node,
                    over: .consensus)
            }
        }
    }
}
