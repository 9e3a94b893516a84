import Base
import SystemIO

/// Limits how often a worker reports progress. The node checks only once a second, so more reports
/// would be wasted.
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
