import Base
import Settings

/// A node that cannot confirm its registration rejects clients.
///
/// It fences itself by its own clock, before its session expires at the leader of the coordination
/// group and the controller gives its arcs to others. Without a coordination group no node gives
/// arcs away, so no node is fenced.
enum Fence {
    /// Whether the node has to be fenced now.
    static func isUp(wasUp: Bool, confirmedUntil: Instant?, at now: Instant) -> Bool {
        if isPlanted(.fenceNeverUp), !wasUp { return false }
        return confirmedUntil.map { now >= $0 } ?? true
    }

    /// When a node that is not fenced has to check again.
    static func deadline(confirmedUntil: Instant?) -> Instant? {
        if isPlanted(.fenceNeverUp) { return nil }
        return confirmedUntil
    }
}
