public import Base

/// The delay after consecutive failures: random between 0 and a bound that doubles (full jitter),
/// so that clients that lost the same node do not reconnect together.
public struct Backoff: Sendable {
    private let minimum: Duration
    private let maximum: Duration
    private(set) var failuresCount = 0

    public init(minimum: Duration, maximum: Duration) {
        self.minimum = minimum
        self.maximum = maximum
    }

    mutating func reset() { failuresCount = 0 }

    /// Counts a failure and returns the delay before the next attempt.
    public mutating func fail(_ random: inout SeededRandom) -> Duration {
        let bound = min(maximum, minimum * (1 << min(failuresCount, 20)))
        failuresCount += 1
        // Between 0 and `bound`, in steps of a thousandth.
        return bound * Int(random.below(UInt64(1_001))) / 1_000
    }
}

extension Duration {
    /// A delay that a server asked for, limited to one hour so that it cannot overflow a clock.
    public static func requested(milliseconds: Int?) -> Duration {
        .milliseconds(min(max(milliseconds ?? 0, 0), 3_600_000))
    }
}
