public import Base

/// What a node has on its disk. Other nodes learn from it how far the move of a replica to this
/// node has come, and whether this node has space for another replica.
public struct NodeHoldings: AdminShape {
    public struct Replica: AdminShape {
        public var group: ReplicaGroupID
        /// The size of its last snapshot and its history files.
        public var bytes: UInt64
        /// The number of attachment parts that the replica has yet to fetch.
        public var missingParts: UInt64
        /// The groups from whose splits this group comes.
        public var ancestors: [ReplicaGroupID]

        public init(
            group: ReplicaGroupID, bytes: UInt64, missingParts: UInt64 = 0,
            ancestors: [ReplicaGroupID] = []
        ) {
            (self.group, self.bytes) = (group, bytes)
            (self.missingParts, self.ancestors) = (missingParts, ancestors)
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("group", numbered: group)
            json.member("bytes", bytes)
            json.member("missing_parts", missingParts)
            json.member("ancestors", ids: ancestors)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "replica")
            group = try fields.numbered("group")
            bytes = try fields.number("bytes")
            missingParts = try fields.number("missing_parts")
            ancestors = try fields.idsIfAny("ancestors")
        }
    }

    /// The node takes no new replicas for lack of space.
    public var isDiskLow: Bool
    public var replicas: [Replica]

    public init(isDiskLow: Bool, replicas: [Replica]) {
        (self.isDiskLow, self.replicas) = (isDiskLow, replicas)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("disk_low", isDiskLow)
        json.member("replicas", replicas)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "holdings")
        isDiskLow = try fields.flag("disk_low")
        replicas = try fields.list("replicas")
    }
}
