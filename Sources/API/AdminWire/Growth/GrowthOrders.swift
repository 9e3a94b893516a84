public import Base

/// The body of `POST /admin/v1/nodes/<node>/change`.
public struct NodeChange: AdminShape {
    public enum Action: String, CaseIterable, Hashable, Sendable {
        /// `drain` takes the node's users and leaderships away, and `undrain` reverses that.
        /// `remove` also moves its replicas to other nodes, and then takes it out of the cluster.
        case drain, undrain, remove
    }

    public var action: Action
    /// With `remove`: remove the node even if it may have the last copy of some history, or may
    /// still be a voter of a group that has no leader.
    public var acceptsLoss: Bool

    public init(_ action: Action, acceptsLoss: Bool = false) {
        (self.action, self.acceptsLoss) = (action, acceptsLoss)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("action", action.rawValue)
        if acceptsLoss { json.member("accept_loss", true) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "change")
        action = try fields.choice("action")
        acceptsLoss = try fields.flagIfAny("accept_loss")
        guard action == .remove || !acceptsLoss else {
            throw .invalidField("accept_loss", expected: "false unless the action is remove")
        }
    }
}

/// The body of `POST /admin/v1/groups/<group>/move`.
public struct ReplicaMove: AdminShape {
    public var from: NodeID
    public var to: NodeID

    public init(from: NodeID, to: NodeID) { (self.from, self.to) = (from, to) }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("from", numbered: from)
        json.member("to", numbered: to)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "move")
        from = try fields.numbered("from")
        to = try fields.numbered("to")
    }
}

/// The response to a `ReplicaMove` that was not refused.
public struct ReplicaMoved: AdminShape {
    public var group: ReplicaGroupID
    public var move: ReplicaMove
    public var outcome: GroupChanged.Outcome

    public init(group: ReplicaGroupID, move: ReplicaMove, outcome: GroupChanged.Outcome) {
        (self.group, self.move, self.outcome) = (group, move, outcome)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.member("from", numbered: move.from)
        json.member("to", numbered: move.to)
        json.member("outcome", outcome.rawValue)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        group = try fields.numbered("group")
        move = try ReplicaMove(from: value)
        outcome = try fields.choice("outcome")
    }
}

/// The response to `POST /admin/v1/groups/<group>/cancel`, which takes back a move of a replica.
public struct MoveCancelled: AdminShape {
    public var group: ReplicaGroupID
    /// The voters that the group keeps.
    public var voters: [NodeID]
    /// `unchanged` if the voters were not changing.
    public var outcome: GroupChanged.Outcome

    public init(group: ReplicaGroupID, voters: [NodeID], outcome: GroupChanged.Outcome) {
        (self.group, self.voters, self.outcome) = (group, voters, outcome)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.member("voters", ids: voters)
        json.member("outcome", outcome.rawValue)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        group = try fields.numbered("group")
        voters = try fields.idsIfAny("voters")
        outcome = try fields.choice("outcome")
    }
}

/// The response to a split that was not refused.
public struct GroupSplit: AdminShape {
    /// The groups that the split ends: the parents.
    public var ended: [ReplicaGroupID]
    /// Their successors, in the order of their partitions.
    public var begun: [ReplicaGroupID]
    public var outcome: GroupChanged.Outcome

    public init(ended: [ReplicaGroupID], begun: [ReplicaGroupID], outcome: GroupChanged.Outcome) {
        (self.ended, self.begun, self.outcome) = (ended, begun, outcome)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("ended", ids: ended)
        json.member("begun", ids: begun)
        json.member("outcome", outcome.rawValue)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "split")
        ended = try fields.idsIfAny("ended")
        begun = try fields.idsIfAny("begun")
        outcome = try fields.choice("outcome")
    }
}

extension NodeID: AdminInput {
    public var parts: AdminParts { AdminParts(subject: digits) }

    public init(parts: AdminParts) throws(AdminFailure) {
        guard let node = NodeID(digits: parts.subject) else {
            throw .invalidField("node", expected: "decimal digits")
        }
        self = node
    }
}
