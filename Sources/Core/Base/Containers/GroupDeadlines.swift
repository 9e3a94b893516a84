/// The next deadline of each replica group, so that a node need not poll all its groups to find
/// those that are due.
public struct GroupDeadlines: Sendable {
    @usableFromInline var queue = DeadlineQueue<ReplicaGroupID>()

    public init() {}

    @inlinable
    public var earliest: Instant? { queue.earliestNanoseconds.map(Instant.init(nanoseconds:)) }

    /// - Parameter deadline: nil removes the group's deadline.
    @inlinable
    public mutating func set(_ deadline: Instant?, of group: ReplicaGroupID) {
        if let deadline {
            queue.set(group, atNanoseconds: deadline.nanoseconds)
        } else {
            queue.cancel(group)
        }
    }

    /// Removes the deadlines that have come, and adds their groups to `groups`.
    @inlinable
    public mutating func takeDue(at now: Instant, into groups: inout [ReplicaGroupID]) {
        while let group = queue.popDue(atNanoseconds: now.nanoseconds) { groups.append(group) }
    }
}
