import Base

/// Measures how long the disk takes to write and sync a batch of the log.
package struct SyncTimer: Sendable {
    /// Shorter syncs count as zero: the configured time-outs allow for them.
    private static let timeMinimum: Duration = .milliseconds(100)
    /// The log is idle when it has had no batch for this long.
    private static let idleTime: Duration = .seconds(1)

    private var beganAt: Instant?
    private var endedAt = Instant(nanoseconds: 0)
    /// The times of the batches that have ended since the last call of `read`.
    private var recent = (total: Duration.zero, count: 0)
    private var mean: Duration = .zero

    package init() {}

    package mutating func batchBegan(at now: Instant) { beganAt = now }

    package mutating func batchEnded(at now: Instant) {
        guard let began = beganAt.take() else { return }
        recent = (recent.total + (now - began), recent.count + 1)
        endedAt = now
    }

    /// The mean of the last batches, or the age of the running one if that is more.
    package mutating func read(at now: Instant) -> Duration {
        if recent.count > 0 { (mean, recent) = (recent.total / recent.count, (.zero, 0)) }
        let time = max(mean, now - (beganAt ?? now))
        return time < Self.timeMinimum ? .zero : time
    }

    func isIdle(at now: Instant) -> Bool { beganAt == nil && now - endedAt >= Self.idleTime }

    /// Whether the log should write an empty batch. A slow disk that is idle needs one, to show
    /// whether it is still slow.
    package func wantsProbe(at now: Instant) -> Bool {
        mean >= Self.timeMinimum && isIdle(at: now)
    }
}
