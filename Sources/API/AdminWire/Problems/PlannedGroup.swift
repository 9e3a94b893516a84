public import Base
public import Settings

/// A replica group that should be serving, according to the cluster's tables or a configuration
/// file.
public struct PlannedGroup: AdminShape {
    public var group: ReplicaGroupID
    public var kind: GroupStatus.Kind
    /// How many voters the group should have.
    public var votersCount: UInt16
    /// The voters that its leader has last written to the tables. Empty for a group that has never
    /// had a leader.
    public var lastVoters: [NodeID] = []
    /// Other nodes that may be voters, because a leader can complete a change of voters and fail
    /// before it writes the new ones to the tables.
    public var possibleVoters: [NodeID] = []

    public init(_ plan: GroupPlan, replicasCount: Int) {
        group = plan.id
        kind = GroupStatus.Kind(plan.kind)
        votersCount = UInt16(clamping: min(plan.voters.count, replicasCount))
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.member("kind", kind.rawValue)
        json.member("voters", UInt64(votersCount))
        if !lastVoters.isEmpty { json.member("last_voters", ids: lastVoters) }
        if !possibleVoters.isEmpty { json.member("possible_voters", ids: possibleVoters) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "planned group")
        group = try fields.numbered("group")
        kind = try fields.choice("kind")
        votersCount = try fields.number("voters")
        lastVoters = try fields.idsIfAny("last_voters")
        possibleVoters = try fields.idsIfAny("possible_voters")
    }
}

extension GroupStatus.Kind {
    public init(_ kind: GroupPlan.Kind) {
        switch kind {
        case .coordination: self = .coordination
        case .membership: self = .membership
        case .messages: self = .messages
        }
    }
}
