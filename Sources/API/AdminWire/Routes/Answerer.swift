public import Base

/// The node that gives an answer on the admin port, as two headers of each answer name it.
///
/// An address may lead to another node than the caller's file says, also to one of a restored copy
/// of the cluster, which has the same admin token.
public struct Answerer: Hashable, Sendable {
    public static let nodeHeader = "Rookery-Node"
    public static let clusterIDHeader = "Rookery-Cluster-Id"

    public let node: NodeID
    public let clusterID: ClusterID

    public init(_ node: NodeID, of clusterID: ClusterID) {
        (self.node, self.clusterID) = (node, clusterID)
    }

    /// Reads the values of the two headers. Nil for nodes of an earlier version, which send none.
    public init?(node: String?, clusterID: String?) {
        guard let node = node.flatMap({ NodeID(digits: $0) }),
            let clusterID = clusterID.flatMap({ ClusterID($0) })
        else { return nil }
        self.init(node, of: clusterID)
    }
}
