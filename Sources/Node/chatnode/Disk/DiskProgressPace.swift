import Base
import SystemIO

/// Limits a worker's reports of progress. The node checks once a second, so more would only cost.
struct DiskProgressPace {
    private var next = Instant(nanoseconds: 0)

    /// Whether to report now. If so, this sets the next time.
    mutating func isDue() -> Bool {
        let now = SystemClock.instant()
        guard next <= now else { return false }
        next = now + .milliseconds(500)
        return true
    }
}
