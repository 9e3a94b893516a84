import Base
import HistoryStorage
import NodeReplicas
import Raft

/// Which nodes exchange the files of a group. A node without a replica has the id `.none`.
extension HistoryStore {
    /// The group's other replicas, and the nodes that have offered files which it lacks.
    func sources(of group: ReplicaGroupID, replicas: ReplicaSet, at now: Instant) -> [RaftMember] {
        let members = replicas.runSources(of: group)
        let others = lenders(to: group, at: now).filter { !members.map(\.node).contains($0) }
        return members + others.map { RaftMember(node: $0, replica: .none) }
    }

    /// Tells the store the cluster's format, and which of these groups were never recovered.
    mutating func follow(_ groups: [ReplicaGroupID], tables: ClusterTables, replicas: ReplicaSet) {
        format = tables.format
        // A new replica learns the era from its leader.
        for group in groups where format.has(.lastCopyOffers) && replicas.leader(of: group) != nil {
            let isFirstEra = replicas.raft(of: group)?.era == .first
            record(hasOneHistory: isFirstEra && tables.recoveries[group] == nil, of: group)
        }
    }
}

extension ReplicaSet {
    /// Only a leader knows all that its group needs. One that still counts the node as a member
    /// may have been deposed without knowing it.
    func mayAnswerOffer(of node: NodeID, in group: ReplicaGroupID) -> Bool {
        isLeader(of: group) && !runSources(of: group).contains { $0.node == node }
    }
}
