public import Base

/// Identifies the node that has answered on the admin port. Each answer names it in two headers.
///
/// Callers need this because an address may lead to another node than their configuration file
/// says. It may even lead to a restored copy of the cluster, which accepts the same admin token.
public struct Answerer: Hashable, Sendable {
    public static let nodeHeader = "Rookery-Node"
    public static let clusterIDHeader = "Rookery-Cluster-Id"

    public let node: NodeID
    public let clusterID: ClusterID

    public init(_ node: NodeID, of clusterID: ClusterID) {
        (self.node, self.clusterID) = (node, clusterID)
    }

    /// Reads the values of the two headers. Nil if one is missing or invalid.
    public init?(node: String?, clusterID: String?) {
        guard let node = node.flatMap({ NodeID(digits: $0) }),
            let clusterID = clusterID.flatMap({ ClusterID($0) })
        else { return nil }
        self.init(node, of: clusterID)
    }
}
