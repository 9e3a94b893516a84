public import Base
public import ChatTypes
public import Coordination
public import Membership
public import MessageWire
public import Messages
public import Replication

/// Reads the state machines in place, without copying them.
extension ReplicaSet {
    /// The answer of this node's state machine, which may lag behind the leader's.
    public func answer(_ query: Bytes, of group: ReplicaGroupID) -> Bytes? {
        switch slots[group] {
        case .coordination: coordination.read(at: 0) { $0.machine.answer(query) }
        case .membership(let index): membership.read(at: index) { $0.machine.answer(query) }
        case .messages(let index): messages.read(at: index) { $0.machine.answer(query) }
        case nil: nil
        }
    }

    /// Answers a query from this node's replica of a message group, without encoding the answer.
    public func answer(_ query: MessageQuery, of group: ReplicaGroupID) -> MessageAnswer? {
        withMachine(of: group) { $0.answer(query) }
    }

    /// Shows `body` the state machine of a message group without copying it.
    public func withMachine<Result>(
        of group: ReplicaGroupID, _ body: (borrowing MessageMachine) -> Result
    ) -> Result? {
        guard case .messages(let index)? = slots[group] else { return nil }
        return messages.read(at: index) { body($0.machine) }
    }

    /// Shows `body` the state machine of a membership group without copying it.
    public func withMembership<Result>(
        of group: ReplicaGroupID, _ body: (borrowing MembershipMachine) -> Result?
    ) -> Result? {
        guard case .membership(let index)? = slots[group] else { return nil }
        return membership.read(at: index) { body($0.machine) }
    }

    /// The chat's next change in the outbox, as this node's replica has it.
    public func nextChange(of chat: ChatID, in group: ReplicaGroupID) -> MembershipChange? {
        withMembership(of: group) { $0.nextChange(of: chat) }
    }

    /// The token epoch of a membership group, as this node's replica has it.
    public func tokenEpoch(of group: ReplicaGroupID) -> TokenEpoch? {
        withMembership(of: group) { $0.tokenEpoch }
    }

    /// The name of the bot of each suspended server key; empty for a message group.
    public func botsOfSuspendedKeys(in group: ReplicaGroupID) -> [String] {
        withMembership(of: group) { $0.botsOfSuspendedKeys } ?? []
    }

    // MARK: Coordination

    /// Whether this node has a replica of the coordination group.
    public var hasTree: Bool { !coordination.isEmpty }

    /// The coordination tree, as this node's replica has it. Do not keep it, or the replica's next
    /// change copies it.
    public var tree: CoordinationMachine? { readCoordination { $0.machine } }

    /// Shows `body` the replica of the coordination group without copying it. Nil without one.
    @inline(__always) public func readCoordination<Value>(
        _ body: (borrowing ReplicaInstance<CoordinationMachine>) -> Value?
    ) -> Value? {
        coordination.readFirst(body)
    }
}
