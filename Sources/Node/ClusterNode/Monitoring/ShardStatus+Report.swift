import AdminWire
import Base
import CrossGroup
import MessageWire
import NodeReplicas
import Placement
import Replication
import Settings

/// What a node reports about its message groups.
extension ShardStatus {
    /// One status for each message group with a replica here.
    static func list(
        _ replicas: ReplicaSet, plan: NodePlan, tables: ClusterTables,
        router: RequestRouter<RequestPurpose>
    ) -> [ShardStatus] {
        tables.groups.compactMap { group in
            guard let shard = group.shard, replicas.hasReplica(of: group.id) else { return nil }
            var status = ShardStatus(
                shard: shard, group: group.id, replicas: router.voters(of: group.id),
                leader: replicas.leader(of: group.id),
                partitions: UInt64(tables.share(of: group.id)?.partitions.count ?? 0))
            let answer = replicas.answer(.counts, of: group.id)
            if case .counts(let chats, let entries, let remembered)? = answer {
                (status.chats, status.entries, status.remembered) = (chats, entries, remembered)
            }
            return status
        }
    }
}
