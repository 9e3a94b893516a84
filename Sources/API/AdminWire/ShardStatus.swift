public import Base

/// A message group, as a node with a replica of it reports it.
public struct ShardStatus: AdminShape {
    public var shard: ShardID
    public var group: ReplicaGroupID
    /// The nodes with a replica, ascending.
    public var replicas: [NodeID]
    public var leader: NodeID?
    /// How many of the 1,024 partitions it owns.
    public var partitions: UInt64
    public var chats: UInt64
    /// The entries of all its chats.
    public var entries: UInt64
    /// The messages since the last flush. The group has their `client_id`s in memory, to detect
    /// duplicates.
    public var remembered: UInt64

    public init(
        shard: ShardID, group: ReplicaGroupID, replicas: [NodeID], leader: NodeID?,
        partitions: UInt64
    ) {
        self.shard = shard
        self.group = group
        self.replicas = replicas
        self.leader = leader
        self.partitions = partitions
        chats = 0
        entries = 0
        remembered = 0
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("shard", numbered: shard)
        json.member("group", numbered: group)
        json.key("replicas")
        json.beginArray()
        for node in replicas { json.value(UInt64(node.rawValue)) }
        json.endArray()
        json.member("leader", numbered: leader)
        json.member("partitions", partitions)
        json.member("chats", chats)
        json.member("entries", entries)
        json.member("remembered", remembered)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "shard")
        shard = try fields.numbered("shard")
        group = try fields.numbered("group")
        leader = try fields.numberedIfAny("leader")
        partitions = try fields.number("partitions")
        chats = try fields.number("chats")
        entries = try fields.number("entries")
        remembered = try fields.number("remembered")
        replicas = []
        guard let elements = fields.value("replicas")?.array else {
            throw .invalidField("replicas", expected: "a list")
        }
        for element in elements {
            guard let integer = element.integer, let number = UInt16(exactly: integer) else {
                throw .invalidField("replicas", expected: "a list of node numbers")
            }
            replicas.append(NodeID(number))
        }
    }
}
