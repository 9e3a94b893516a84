public import Base

/// The body of `POST /admin/v1/groups/<group>/change`.
public struct GroupChange: AdminShape {
    public enum Action: String, CaseIterable, Hashable, Sendable {
        /// Transfer leadership to the node.
        case transfer
        /// Add a replica on the node as a learner.
        case addLearner = "add-learner"
        /// Make the learner a voter.
        case promote
        /// Make the voter a learner.
        case demote
        /// Remove the replica from the group.
        case remove
        /// The group lost its majority for good: go on from the node's replica alone. Only that
        /// node can do this.
        case recover
    }

    public var action: Action
    public var node: NodeID
    /// The operator accepts that the change leaves the group with half of its planned voters or
    /// fewer.
    public var allowsFewerReplicas: Bool
    /// For a recovery: nodes that answer, but no longer have their voting replica of the group.
    public var nodesWithout: [NodeID] = []

    public init(_ action: Action, _ node: NodeID, allowsFewerReplicas: Bool = false) {
        self.action = action
        self.node = node
        self.allowsFewerReplicas = allowsFewerReplicas
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("action", action.rawValue)
        json.member("node", numbered: node)
        if allowsFewerReplicas { json.member("fewer_replicas", true) }
        if !nodesWithout.isEmpty { json.member("nodes_without", ids: nodesWithout) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "change")
        action = try fields.choice("action")
        node = try fields.numbered("node")
        allowsFewerReplicas = try fields.flagIfAny("fewer_replicas")
        nodesWithout = try fields.idsIfAny("nodes_without")
    }
}

/// The response to a `GroupChange` that was not rejected.
public struct GroupChanged: AdminShape {
    public enum Outcome: String, CaseIterable, Hashable, Sendable {
        /// The change is committed.
        case done
        /// The group already was in the requested state.
        case unchanged
        /// The change has begun and continues in the background; the node stopped waiting for it.
        case begun
    }

    public var group: ReplicaGroupID
    public var change: GroupChange
    public var outcome: Outcome

    public init(group: ReplicaGroupID, change: GroupChange, outcome: Outcome) {
        self.group = group
        self.change = change
        self.outcome = outcome
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.key("change")
        change.write(into: &json)
        json.member("outcome", outcome.rawValue)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        group = try fields.numbered("group")
        guard let change = fields.value("change") else {
            throw .invalidField("change", expected: "an object")
        }
        self.change = try GroupChange(from: change)
        outcome = try fields.choice("outcome")
    }
}
