import Base

/// Touches that were sent to the leader together. A barrier that follows them confirms them.
struct TouchRound: Sendable {
    let sentAt: Instant
    let connections: [ConnectionID]
    /// Nil until the end of the turn, so that the barrier cannot overtake the touches.
    var barrier: CoordinationBarrier?
}
