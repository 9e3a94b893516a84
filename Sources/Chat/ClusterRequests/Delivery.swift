public import Base
public import MessageWire

/// An event of a message group, such as a new entry, that its leader has streamed to this node. A
/// group's events arrive in log order.
public struct Delivery: Hashable, Sendable {
    public var group: ReplicaGroupID
    /// The event's `readers` contain only users with a socket on this node.
    public var event: DeliveryEvent

    public init(group: ReplicaGroupID, event: DeliveryEvent) {
        self.group = group
        self.event = event
    }
}
