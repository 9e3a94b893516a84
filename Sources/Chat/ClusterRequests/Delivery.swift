public import Base
public import MessageWire

/// One effect of a message group, streamed to this node in log order.
public struct Delivery: Hashable, Sendable {
    public var group: ReplicaGroupID
    /// The event's `readers` contain only users with a socket on this node.
    public var event: DeliveryEvent

    public init(group: ReplicaGroupID, event: DeliveryEvent) {
        self.group = group
        self.event = event
    }
}
