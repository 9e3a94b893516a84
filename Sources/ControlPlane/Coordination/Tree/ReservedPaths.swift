internal import Base
internal import ZooKeeperWire

/// Paths with special rules.
enum ReservedPaths {
    static let configuration: ZnodePath = "/zookeeper/config"
    static let quotas: ZnodePath = "/zookeeper/quota"
    /// Znodes that always exist.
    static let permanent: [ZnodePath] = [
        "/", "/zookeeper", configuration, quotas,
    ]
    private static let cluster: ZnodePath = "/rookery"

    /// Returns whether the znode can never be deleted.
    static func isPermanent(_ path: ZnodePath) -> Bool { permanent.contains(path) }

    /// Returns whether the path is `/rookery` or below it. Only the cluster's own nodes may write
    /// there, and ZooKeeper's superuser for repairs.
    static func isReservedForCluster(_ path: ZnodePath) -> Bool {
        // A fast check: most paths differ from `/rookery` in their second byte.
        guard path.bytes.count >= 8, path.bytes[1] == UInt8(ascii: "r") else { return false }
        return path == cluster || path.isDescendant(of: cluster)
    }
}
