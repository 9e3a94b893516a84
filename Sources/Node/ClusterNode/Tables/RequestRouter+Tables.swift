import Base
import NodeReplicas
import Placement
import Replication
import Settings

extension RequestRouter {
    /// Tells the router what the tables say about voters and splits. If this node has a replica of
    /// a group, the router learns both from that replica. For other groups it needs the tables.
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

    /// Tells the router which of its groups have been split.
    ///
    /// - Parameters:
    ///   - published: the controller's map from partitions to groups.
    ///   - routed: the map by which this node still sends requests.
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
