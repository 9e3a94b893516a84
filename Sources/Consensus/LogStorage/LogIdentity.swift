public import Base

/// The cluster and node that a write-ahead log belongs to. Files of another cluster or node are
/// refused.
public struct LogIdentity: Hashable, Sendable {
    /// A hash of the cluster's name, see `LogIdentity.hash(ofClusterName:)`.
    public let cluster: UInt64
    public let node: NodeID
    /// Identifies this run of the node's process. The caller proposes a number, and the log's
    /// recovery at the start raises it if the log has recorded that number or a higher one.
    public let incarnation: Incarnation

    public init(cluster: UInt64, node: NodeID, incarnation: Incarnation) {
        self.cluster = cluster
        self.node = node
        self.incarnation = incarnation
    }

    public static func hash(ofClusterName name: String) -> UInt64 { XXH64.hash(Bytes(name)) }

    /// The seed of the checksums in one segment. Segment files are reused. With this seed, the old
    /// records in such a file fail their check, because no two segments of a node have the same
    /// incarnation and sequence.
    func nonce(ofSegment sequence: UInt64) -> UInt64 {
        var writer = ByteWriter(reserving: 32)
        writer.write(cluster)
        writer.write(UInt64(node.rawValue))
        writer.write(incarnation.rawValue)
        writer.write(sequence)
        return XXH64.hash(writer.take(), seed: 0x524F_4F4B)
    }
}
