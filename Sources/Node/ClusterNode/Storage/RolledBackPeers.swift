import Base
import NodeReplicas
import Placement
import Raft
import Settings

/// Tells peers whose disks were rolled back to an older copy when they may give up their logs. Such
/// a peer keeps its log, without using it, until the leader of each of its groups has *released*
/// it: see `RollbackGuard`.
///
/// The peer reports that it keeps its log. A group's leader releases the log once a majority of the
/// voters, not counting the peer, has answered the leader since that report first came. A node that
/// keeps its log answers no leader. So the logs of a majority are never given up, and neither is a
/// group's only copy.
///
/// The nodes' registrations in the coordination tree could not replace these answers. They outlive
/// their process, and do so for ever while the coordination group has no leader.
struct RolledBackPeers: Sendable {
    private struct Peer: Sendable {
        let process: Incarnation
        /// When this process first reported that it keeps its log.
        let since: Instant
        /// The groups for which the peer keeps its log.
        var groups: [ReplicaGroupID]
    }

    private var peers = SortedMap<NodeID, Peer>()

    mutating func record(
        _ report: LogReport, from node: NodeID, _ process: Incarnation, at now: Instant
    ) {
        guard !report.keptFor.isEmpty else { return peers[node] = nil }
        let since = peers[node].flatMap { $0.process == process ? $0.since : nil } ?? now
        peers[node] = Peer(process: process, since: since, groups: report.keptFor)
    }

    /// The groups for which this node can tell the peer that they go on without its log. The leader
    /// of the coordination group speaks for the groups that the cluster no longer has.
    func released(
        for node: NodeID, replicas: ReplicaSet, tables: ClusterTables, at now: Instant
    ) -> [ReplicaGroupID] {
        guard let peer = peers[node] else { return [] }
        return peer.groups.filter { group in
            let judge = tables.hasRetired(group) ? GroupNumbers.coordination : group
            guard replicas.isCaughtUpLeader(of: judge), let raft = replicas.raft(of: judge) else {
                return false
            }
            let silent = raft.followers.filter { $0.lastResponseAt <= peer.since }.map(\.member)
            let answering = raft.membersInStep(at: now).filter {
                $0.node != node && !silent.contains($0)
            }
            // During a change of voters, both the new and the old ones need a majority.
            return [raft.configuration.voters, raft.configuration.outgoing].allSatisfy {
                $0.isEmpty || 2 * $0.count(where: answering.contains) > $0.count
            }
        }
    }
}

extension ClusterTables {
    /// Whether the cluster had the group and no longer has it, as after a split. That the tables
    /// lack the group is no proof: a recovery of the coordination group may have lost its creation.
    /// But such a group would have a higher number than all others of its kind, because successors
    /// have higher numbers than their parent. So the tables must have a group with a higher number.
    fileprivate func hasRetired(_ group: ReplicaGroupID) -> Bool {
        publishedPartitions != nil && plan(of: group) == nil
            && groups.contains { $0.kind == GroupPlan.Kind(of: group) && $0.id > group }
    }
}
