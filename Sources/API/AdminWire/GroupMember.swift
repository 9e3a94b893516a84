public import Base

/// A voter or learner in a group's configuration, as the reporting replica sees it.
public struct GroupMember: AdminShape {
    /// Whether the replica votes. During a change of voters, Raft's configuration is *joint*: it
    /// has both the old and the new set of voters.
    public enum Standing: String, CaseIterable, Hashable, Sendable {
        /// A voter in the current configuration; while joint, in both.
        case voter
        /// While joint: a voter only in the new configuration.
        case incoming
        /// While joint: a voter only in the old configuration.
        case outgoing
        /// Receives the log but has no vote.
        case learner
    }

    public var node: NodeID
    public var replica: ReplicaID
    public var standing: Standing
    /// The last index at which this replica's log is known to match the leader's. Only the leader
    /// reports it, for the other replicas.
    public var match: LogIndex?
    /// Whether the replica is in step: it answers its leader and has the whole log, except for
    /// entries in transit. Only the leader reports this.
    public var isInStep: Bool?

    public init(
        node: NodeID, replica: ReplicaID, standing: Standing, match: LogIndex? = nil,
        isInStep: Bool? = nil
    ) {
        self.isInStep = isInStep
        self.node = node
        self.replica = replica
        self.standing = standing
        self.match = match
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("node", numbered: node)
        json.member("replica", named: replica)
        json.member("standing", standing.rawValue)
        json.member("match", numbered: match)
        if let isInStep { json.member("in_step", isInStep) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "member")
        node = try fields.numbered("node")
        replica = try fields.named("replica")
        standing = try fields.choice("standing")
        match = try fields.numberedIfAny("match")
        if fields.value("in_step") != nil { isInStep = try fields.flagIfAny("in_step") }
    }
}
