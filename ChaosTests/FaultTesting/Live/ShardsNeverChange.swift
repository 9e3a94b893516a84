public import Base

/// A node whose file has another number of message groups than its cluster serves by the tables.
public enum ShardsNeverChange {
    /// - Parameter held: the groups of which the node has replicas.
    /// - Parameter groups: those that the cluster has, or has had.
    public static func violation(
        of node: NodeID, shardsCount: Int, holding held: [ReplicaGroupID],
        among groups: [ReplicaGroupID]
    ) -> Violation? {
        held.first { !groups.contains($0) }.map {
            Violation("ShardsNeverChange", "\(node) made \($0) from its shards: \(shardsCount)")
        }
    }
}
