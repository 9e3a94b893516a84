public import Base

/// On which nodes each replica group should be and on which it is, as one node knows it.
///
/// The node answers from its own state, without asking others, so it answers even when it is cut
/// off. `isFenced` tells that the answer may be out of date.
public struct PlacementStatus: AdminShape {
    /// The node that answered.
    public var node: NodeID
    /// Whether that node is fenced, so that its answer may be out of date.
    public var isFenced: Bool
    /// The version of the map from partitions to message groups.
    public var partitionsEpoch: UInt64
    /// Ascending.
    public var groups: [GroupPlacement]
    /// Paths of the cluster's tables that could not be decoded. Their previous values stay in
    /// force.
    public var undecodable: [String]

    public init(
        node: NodeID, isFenced: Bool, partitionsEpoch: UInt64, groups: [GroupPlacement],
        undecodable: [String] = []
    ) {
        self.node = node
        self.isFenced = isFenced
        self.partitionsEpoch = partitionsEpoch
        self.groups = groups
        self.undecodable = undecodable
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("fenced", isFenced)
        json.member("partitions_epoch", partitionsEpoch)
        json.member("groups", groups)
        json.member("undecodable", texts: undecodable)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "placement")
        node = try fields.numbered("node")
        isFenced = try fields.flag("fenced")
        partitionsEpoch = try fields.number("partitions_epoch")
        groups = try fields.list("groups")
        undecodable = try fields.textsIfAny("undecodable")
    }
}

/// The assigned and the actual voters and leader of a replica group.
public struct GroupPlacement: AdminShape {
    /// The assigned voters and leader, from `/rookery/groups/<id>`.
    public struct Assignment: AdminShape {
        /// The version of the assignment. It grows with each change.
        public var epoch: UInt64
        /// Ascending.
        public var voters: [NodeID]
        /// The node that should lead.
        public var preferred: NodeID

        public init(epoch: UInt64, voters: [NodeID], preferred: NodeID) {
            self.epoch = epoch
            self.voters = voters
            self.preferred = preferred
        }

        public func writeMembers(into json: inout JSONWriter) {
            json.member("epoch", epoch)
            json.member("voters", ids: voters)
            json.member("preferred", numbered: preferred)
        }

        public init(from value: JSONValue) throws(AdminFailure) {
            let fields = try AdminFields(value, of: "assignment")
            epoch = try fields.number("epoch")
            voters = try fields.idsIfAny("voters")
            preferred = try fields.numbered("preferred")
        }
    }

    public var group: ReplicaGroupID
    public var kind: GroupStatus.Kind
    /// Only for message groups.
    public var shard: ShardID?
    /// How many of the `Limits.partitionsCount` partitions the message group owns.
    public var partitions: UInt64
    /// Nil until the controller has written an assignment for the group.
    public var assignment: Assignment?
    /// The voters, ascending: from the replica on the answering node if it has one, otherwise as
    /// the group's leader has written them into the cluster's tables.
    public var voters: [NodeID]
    /// The leader, as far as the answering node knows.
    public var leader: NodeID?

    public init(
        group: ReplicaGroupID, kind: GroupStatus.Kind, shard: ShardID? = nil,
        partitions: UInt64 = 0, assignment: Assignment? = nil, voters: [NodeID] = [],
        leader: NodeID? = nil
    ) {
        self.group = group
        self.kind = kind
        self.shard = shard
        self.partitions = partitions
        self.assignment = assignment
        self.voters = voters
        self.leader = leader
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.member("kind", kind.rawValue)
        json.member("shard", numbered: shard)
        json.member("partitions", partitions)
        json.key("assignment")
        if let assignment { assignment.write(into: &json) } else { json.null() }
        json.member("voters", ids: voters)
        json.member("leader", numbered: leader)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "group")
        group = try fields.numbered("group")
        kind = try fields.choice("kind")
        shard = try fields.numberedIfAny("shard")
        partitions = try fields.number("partitions")
        if let found = fields.value("assignment") {
            assignment = try Assignment(from: found)
        } else {
            assignment = nil
        }
        voters = try fields.idsIfAny("voters")
        leader = try fields.numberedIfAny("leader")
    }
}
