import Settings

/// The durations that a leader derives from its settings. They are computed once, because dividing
/// a `Duration` is slow.
struct LeaderDurations: Sendable {
    let lease: Duration
    /// A disk counts as stalled when a write has waited longer than this.
    let diskStall: Duration
    /// The least time between two rounds in `RoundMarks`.
    let markSpacing: Duration
    /// A heartbeat that is this late shows that the process was suspended.
    let suspension: Duration

    init(_ settings: RaftSettings) {
        lease = settings.leaseDuration
        diskStall = lease / 2
        markSpacing = lease / 12
        suspension = settings.quorumTimeout / 2
    }
}
