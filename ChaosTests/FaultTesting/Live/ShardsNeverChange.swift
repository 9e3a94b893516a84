public import Base

/// Checks that a node follows the cluster's own list of message groups, even if its configuration
/// file has another number of `shards`.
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
