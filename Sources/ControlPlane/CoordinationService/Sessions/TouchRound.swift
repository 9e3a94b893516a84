import Base

/// Reports of active sessions (touches) that were sent to the leader together. A read barrier asks
/// the leader for its commit index. When a barrier that was requested after the touches is answered
/// and applied, the leader has received them.
struct TouchRound: Sendable {
    let sentAt: Instant
    let connections: [ConnectionID]
    /// Nil until the end of the event loop's iteration, so that the barrier cannot overtake the
    /// touches.
    var barrier: CoordinationBarrier?
}
