import Base

/// Reports of active sessions (touches) that were sent to the leader together. The leader does not
/// answer touches. So the node then asks it for its commit index (a read barrier). Once the node
/// has applied the log up to that index, it knows that the leader has received the touches.
struct TouchRound: Sendable {
    let sentAt: Instant
    let connections: [ConnectionID]
    /// Nil until the end of the event loop's iteration, so that the barrier cannot overtake the
    /// touches.
    var barrier: CoordinationBarrier?
}
