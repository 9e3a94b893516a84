import Base
import NodeReplicas
import Placement
import Replication
import Settings

extension RequestRouter {
    /// Tells the router the groups of the tables, and the splits that it has not learned from a
    /// replica.
    mutating func follow(_ tables: ClusterTables, replicas: ReplicaSet, at now: Instant) {
        for group in tables.groups
        where !replicas.hasReplica(of: group.id) || voters(of: group.id).isEmpty {
            votersChanged(of: group.id, to: tables.voters[group.id] ?? group.voters)
        }
        follow(tables.publishedPartitions, from: tables.partitions, at: now)
        follow(tables.publishedAccounts, from: tables.accounts, at: now)
        let routed = tables.partitions.messageGroups + tables.accounts.membershipGroups
        forgetEnded(except: tables.groups.map(\.id) + routed)
    }

    /// Tells the router of each group in `routed`, the map that it uses, that has been split
    /// according to `published`, the controller's map.
    private mutating func follow(
        _ published: PartitionMap?, from routed: PartitionMap, at now: Instant
    ) {
        guard let published else { return }
        for share in routed.shares {
            guard let successors = published.successors(of: share) else { continue }
            groupEnded(share.group, successors: successors, at: now)
        }
    }
}

extension PartitionMap {
    /// Where the router sends a request about the chat.
    func place(of chat: ChatID) -> (group: ReplicaGroupID, partition: PartitionID?) {
        let partition = PartitionID.of(chat: chat)
        return (group(of: partition), partition)
    }
}
