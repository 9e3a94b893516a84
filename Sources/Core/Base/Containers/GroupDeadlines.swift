/// When each of many groups needs a visit, so that none is visited just to find that out.
public struct GroupDeadlines: Sendable {
    @usableFromInline var queue = DeadlineQueue<ReplicaGroupID>()

    public init() {}

    @inlinable
    public var earliest: Instant? { queue.earliestNanoseconds.map(Instant.init(nanoseconds:)) }

    /// - Parameter deadline: nil if the group waits for none.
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
