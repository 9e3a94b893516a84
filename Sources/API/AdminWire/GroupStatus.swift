public import Base

/// One replica of a replica group, as its node reports it.
public struct GroupStatus: AdminShape {
    public enum Kind: String, CaseIterable, Hashable, Sendable {
        case coordination
        case membership
        case messages
    }

    public enum Role: String, CaseIterable, Hashable, Sendable {
        case leader
        case follower
        case candidate
        case learner
    }

    public var group: ReplicaGroupID
    public var kind: Kind
    /// The leader, as far as this replica knows.
    public var leader: NodeID?
    public var term: Term
    /// The highest log index known to be committed.
    public var commit: LogIndex
    /// The highest log index applied to the state machine.
    public var applied: LogIndex
    /// The first log index still in the log; earlier entries are in a snapshot.
    public var first: LogIndex
    public var last: LogIndex
    /// The term of the entry at `last`.
    public var lastTerm: Term?
    /// The role of this replica.
    public var role: Role
    /// The node that holds this replica.
    public var node: NodeID
    /// Digest of the whole state at `applied`, equal on all replicas at the same index; nil unless
    /// requested.
    public var digest: UInt64?
    /// The id of this replica.
    public var replica: ReplicaID?
    /// The voters and learners, ascending by node; empty until the group is bootstrapped. In a
    /// large cluster, a learner of the coordination group leaves out the other learners.
    public var members: [GroupMember] = []
    /// Whether Raft's configuration is joint: the voters are changing, and a majority of the old
    /// ones and of the new ones must agree.
    public var isJoint = false
    /// The node that should lead.
    public var preferred: NodeID?
    /// The initial voters that have not been reachable yet, ascending. A new group starts only
    /// after all its initial voters have answered once.
    public var waitsFor: [NodeID] = []
    /// Nil for the coordination group.
    public var partitions: PartitionRange?
    /// The number of accounts in a membership group; nil for other groups.
    public var accounts: UInt64?
    /// Whether the group was split, so that its successors serve its partitions. The replica is
    /// kept until the successors' voters have caught up.
    public var hasEnded = false
    /// The entry at which `chatnode --halt` has halted this replica; nil if it is not halted.
    public var haltedAt: LogIndex?

    public init(
        group: ReplicaGroupID, kind: Kind, node: NodeID, role: Role, leader: NodeID?, term: Term
    ) {
        self.group = group
        self.kind = kind
        self.node = node
        self.role = role
        self.leader = leader
        self.term = term
        commit = .zero
        applied = .zero
        first = LogIndex(1)
        last = .zero
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.member("kind", kind.rawValue)
        json.member("leader", numbered: leader)
        json.member("term", numbered: term)
        json.member("commit", numbered: commit)
        json.member("applied", numbered: applied)
        json.member("first", numbered: first)
        json.member("last", numbered: last)
        if let lastTerm { json.member("last_term", numbered: lastTerm) }
        json.member("role", role.rawValue)
        json.member("node", numbered: node)
        json.key("replica")
        if let replica { json.value(replica.digits) } else { json.null() }
        json.member("members", members)
        json.member("joint", isJoint)
        json.member("preferred", numbered: preferred)
        json.member("waits_for", ids: waitsFor)
        json.member(partitions: partitions)
        if let accounts { json.member("accounts", accounts) }
        if hasEnded { json.member("ended", true) }
        if let haltedAt { json.member("halted_at", numbered: haltedAt) }
        if let digest { json.member("digest", digest: digest) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "group")
        group = try fields.numbered("group")
        kind = try fields.choice("kind")
        leader = try fields.numberedIfAny("leader")
        term = try fields.numbered("term")
        commit = try fields.numbered("commit")
        applied = try fields.numbered("applied")
        first = try fields.numbered("first")
        last = try fields.numbered("last")
        lastTerm = try fields.numberedIfAny("last_term")
        role = try fields.choice("role")
        node = try fields.numbered("node")
        digest = try fields.digestIfAny("digest")
        replica = try fields.namedIfAny("replica")
        members = try fields.listIfAny("members")
        isJoint = try fields.flagIfAny("joint")
        preferred = try fields.numberedIfAny("preferred")
        waitsFor = try fields.idsIfAny("waits_for")
        partitions = try fields.partitionsIfAny()
        accounts = fields.value("accounts") == nil ? nil : try fields.number("accounts")
        hasEnded = try fields.flagIfAny("ended")
        haltedAt = try fields.numberedIfAny("halted_at")
    }
}
