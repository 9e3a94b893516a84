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

    /// Whether a message to a replica here may be handled. Commands that are dropped look lost to
    /// the leader, which sends them again.
    func hasSpace(for message: RaftMessage, in group: ReplicaGroupID) -> Bool {
        guard case .append(let request) = message, refusalOfCommands(in: group) != nil else {
            return true
        }
        return !request.entries.contains { $0.kind == .command }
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
