public import Base

/// Checks the hash ring, which assigns users to home nodes, after a node has left or joined. The
/// ring consists of equal ranges called arcs. These are pure functions of what the nodes returned.
public enum RingCheck {
    /// Whether all readings have the same ring, in which each of `members` owns an equal share,
    /// rounded up or down, and no other node owns an arc.
    public static func isSettled(_ readings: [RingReading], over members: [NodeID]) -> Bool {
        guard let first = readings.first, !members.isEmpty else { return false }
        return readings.allSatisfy { $0.epoch == first.epoch && $0.owners == first.owners }
            && sharesAreEven(in: first, over: members)
    }

    private static func sharesAreEven(in ring: RingReading, over members: [NodeID]) -> Bool {
        let floor = ring.owners.count / members.count
        let ceiling = floor + (ring.owners.count % members.count == 0 ? 0 : 1)
        let shares = members.map { ring.share(of: $0) }
        return shares.allSatisfy { (floor...ceiling).contains($0) }
            && shares.reduce(0, +) == ring.owners.count
    }

    /// Checks that exactly the arcs of the leaving node moved, each once.
    ///
    /// - Parameter rings: successive rings, from before the change to after it.
    public static func leave(of node: NodeID, _ rings: [RingReading]) -> [LoadViolation] {
        check(rings, "the leave of \(node)") { before, after in
            before == node && after != node
        }
    }

    /// Checks that exactly the joining node's share moved to it, each arc once.
    ///
    /// - Parameter rings: successive rings, from before the change to after it.
    public static func join(of node: NodeID, _ rings: [RingReading]) -> [LoadViolation] {
        check(rings, "the join of \(node)") { before, after in
            before != node && after == node
        } + joinShare(of: node, rings)
    }

    private static func joinShare(of node: NodeID, _ rings: [RingReading]) -> [LoadViolation] {
        guard let before = rings.first, let after = rings.last else { return [] }
        let (moved, share) = (before.moved(to: after), after.share(of: node))
        guard moved != share else { return [] }
        return [
            LoadViolation(.ring, "\(node) joined with \(share) arcs, and \(moved) have moved")
        ]
    }

    private static func check(
        _ rings: [RingReading], _ what: String, mayMove: (NodeID, NodeID) -> Bool
    ) -> [LoadViolation] {
        var violations: [LoadViolation] = []
        for (before, after) in zip(rings, rings.dropFirst()) {
            let step = "\(what), epoch \(after.epoch.rawValue)"
            if after.epoch.rawValue != before.epoch.rawValue + 1 {
                let text = "follows \(before.epoch.rawValue) in the readings"
                violations.append(LoadViolation(.ring, "\(step): \(text)"))
            }
            let wrong = zip(before.owners, after.owners).enumerated().filter { _, owners in
                owners.0 != owners.1 && !mayMove(owners.0, owners.1)
            }
            guard let (arc, owners) = wrong.first else { continue }
            let text = "\(wrong.count) arcs moved needlessly, such as \(arc)"
            violations.append(
                LoadViolation(.ring, "\(step): \(text) from \(owners.0) to \(owners.1)"))
        }
        return violations
    }
}
