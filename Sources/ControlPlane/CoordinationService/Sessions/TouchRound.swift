import Base

/// Reports of active sessions (touches) that were sent to the leader together. When a read barrier
/// that was requested after them is passed, the leader has received them.
struct TouchRound: Sendable {
    let sentAt: Instant
    let connections: [ConnectionID]
    /// Nil until the end of the event loop's iteration, so that the barrier cannot overtake the
    /// touches.
    var barrier: CoordinationBarrier?
}
