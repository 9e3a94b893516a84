import Base
import Settings

/// Makes a node reject clients while it cannot confirm its registration, which is its ephemeral
/// znode in the coordination group. The fence is then "up".
///
/// The node fences itself by its own clock. That happens before its ZooKeeper session expires at
/// the leader of the coordination group, and so before the controller gives its users to other
/// nodes.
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
