import Base
import HistoryStorage
import NodeReplicas
import Raft

/// Decides with which nodes a group's history files are exchanged. A node without a replica has the
/// replica id `.none`.
extension HistoryStore {
    /// The group's other replicas, and the nodes without a replica that have offered files which
    /// the replica here lacks.
    func sources(of group: ReplicaGroupID, replicas: ReplicaSet, at now: Instant) -> [RaftMember] {
        let members = replicas.runSources(of: group)
        let others = lenders(to: group, at: now).filter { !members.map(\.node).contains($0) }
        return members + others.map { RaftMember(node: $0, replica: .none) }
    }

    /// Tells the store which of these groups were never recovered. Only such a group can trust
    /// every file that a former replica offers, because after a recovery a file may contain
    /// messages that the recovery gave up.
    mutating func follow(_ groups: [ReplicaGroupID], tables: ClusterTables, replicas: ReplicaSet) {
        guard tables.format.has(.lastCopyOffers) else { return }
        // Wait for a leader, because a new replica learns only from it whether the group was
        // recovered.
        for group in groups where replicas.leader(of: group) != nil {
            let isFirstEra = replicas.raft(of: group)?.era == .first
            record(hasOneHistory: isFirstEra && tables.recoveries[group] == nil, of: group)
        }
    }
}

extension ReplicaSet {
    /// Whether this node may answer the offer that a former replica makes of its history files
    /// before it deletes them. Only the leader knows all that its group needs. A leader that still
    /// counts the offering node as a member does not answer, because it may have been deposed
    /// without knowing it.
    func mayAnswerOffer(of node: NodeID, in group: ReplicaGroupID) -> Bool {
        isLeader(of: group) && !runSources(of: group).contains { $0.node == node }
    }
}
