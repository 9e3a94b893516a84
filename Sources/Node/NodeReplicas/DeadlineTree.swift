import Base

/// Finds the earliest of a fixed number of deadlines, each of which has an index, its "place".
///
/// Every heartbeat moves the deadline of a replica, so setting a deadline must be cheap. In this
/// tournament tree it costs O(log n). Unlike `DeadlineQueue`, it neither hashes nor allocates.
package struct DeadlineTree: Sendable {
    /// A binary tree in an array: element `n` holds the earlier of elements `2n` and `2n + 1`. The
    /// second half of the array holds the deadlines themselves. `.max` means no deadline.
    private var nanoseconds: [Int64]

    package init(_ deadlines: [Instant?]) {
        var width = 1
        while width < deadlines.count { width *= 2 }
        nanoseconds = Array(repeating: .max, count: 2 * width)
        for (place, deadline) in deadlines.enumerated() { set(deadline, at: place) }
    }

    package var earliest: Instant? {
        nanoseconds[1] == .max ? nil : Instant(nanoseconds: nanoseconds[1])
    }

    package mutating func set(_ deadline: Instant?, at place: Int) {
        var (node, earliest) = (nanoseconds.count / 2 + place, deadline?.nanoseconds ?? .max)
        while node > 0, nanoseconds[node] != earliest {
            nanoseconds[node] = earliest
            // `node ^ 1` is the sibling.
            earliest = min(earliest, nanoseconds[node ^ 1])
            node /= 2
        }
    }

    /// The places whose deadlines have come, in ascending order.
    package func places(dueAt now: Instant) -> [Int] {
        var places: [Int] = []
        collect(below: 1, dueAt: now.nanoseconds, into: &places)
        return places
    }

    private func collect(below node: Int, dueAt now: Int64, into places: inout [Int]) {
        guard nanoseconds[node] <= now else { return }
        let width = nanoseconds.count / 2
        guard node < width else { return places.append(node - width) }
        collect(below: 2 * node, dueAt: now, into: &places)
        collect(below: 2 * node + 1, dueAt: now, into: &places)
    }
}
