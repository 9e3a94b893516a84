public import Base

/// Names one replica in a configuration: its node and its replica id.
///
/// A node that lost its disk gets a new replica id. So it is not mistaken for its previous replica,
/// whose votes and acknowledgements it has forgotten. Ordered by node, then by replica id.
public struct RaftMember: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let node: NodeID
    public let replica: ReplicaID

    public init(node: NodeID, replica: ReplicaID) {
        self.node = node
        self.replica = replica
    }

    public static func < (left: RaftMember, right: RaftMember) -> Bool {
        (left.node, left.replica) < (right.node, right.replica)
    }

    public var description: String { "\(node)/\(replica)" }
}

extension RaftMember: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(node.rawValue)
        writer.write(replica.rawValue)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        self.init(node: NodeID(try reader.read()), replica: ReplicaID(try reader.read()))
    }
}
