public import Base

/// The two clocks of one node. Both have an offset. The monotonic clock may run fast or slow, and
/// the wall clock may be set.
public struct VirtualClock: Sendable {
    /// The correct wall time when a run begins, in 2025.
    public static let wallAtStart: Int64 = 1_750_000_000_000

    private var anchorWorld: Int64 = 0
    private var anchorMonotonic: Int64
    private var driftPartsPerMillion: Int64
    /// How far the wall clock is ahead of the correct time, in milliseconds.
    public private(set) var wallOffsetMilliseconds: Int64

    /// - Parameters:
    ///   - monotonicOffset: what the monotonic clock shows when the run begins, in nanoseconds.
    ///   - driftPartsPerMillion: how much faster than the truth it runs; negative for slower.
    ///   - wallOffsetMilliseconds: how far ahead of the truth the wall clock is.
    public init(
        monotonicOffset: Int64, driftPartsPerMillion: Int64 = 0, wallOffsetMilliseconds: Int64 = 0
    ) {
        anchorMonotonic = monotonicOffset
        self.driftPartsPerMillion = driftPartsPerMillion
        self.wallOffsetMilliseconds = wallOffsetMilliseconds
    }

    /// The values of both clocks at `time`.
    public func moment(at time: WorldTime) -> Moment {
        let right = Self.wall(at: time).milliseconds
        return Moment(
            monotonic: monotonic(at: time),
            wall: WallTime(milliseconds: right + wallOffsetMilliseconds))
    }

    /// The correct wall time at `time`.
    public static func wall(at time: WorldTime) -> WallTime {
        WallTime(milliseconds: wallAtStart + time.nanoseconds / 1_000_000)
    }

    public func monotonic(at time: WorldTime) -> Instant {
        let passed = time.nanoseconds - anchorWorld
        return Instant(
            nanoseconds: anchorMonotonic + passed + passed / 1_000_000 * driftPartsPerMillion)
    }

    /// The first world time, not before `now`, at which the monotonic clock shows `instant`.
    public func worldTime(reaching instant: Instant, notBefore now: WorldTime) -> WorldTime {
        let missing = instant.nanoseconds - monotonic(at: now).nanoseconds
        guard missing > 0 else { return now }
        var time = now.advanced(by: missing - missing / 1_000_000 * driftPartsPerMillion)
        // The drift also affects the correction, so go on in whole microseconds. Each step skips as
        // many of them as cannot reach `instant`.
        let gain = max(0, driftPartsPerMillion)
        while case let left = instant.nanoseconds - monotonic(at: time).nanoseconds, left > 0 {
            let microseconds = max(1, (left - gain) / (1_001 + gain / 1_000))
            time = time.advanced(by: 1_000 * microseconds)
        }
        return time
    }

    /// Changes the rate from `time` on, without a jump.
    public mutating func setDrift(partsPerMillion: Int64, at time: WorldTime) {
        anchorMonotonic = monotonic(at: time).nanoseconds
        anchorWorld = time.nanoseconds
        driftPartsPerMillion = partsPerMillion
    }

    /// Lets the monotonic clock go on from `instant`, as if it had stood still there.
    public mutating func resume(from instant: Instant, at time: WorldTime) {
        (anchorMonotonic, anchorWorld) = (instant.nanoseconds, time.nanoseconds)
    }

    /// Sets how far the wall clock is ahead of the correct time.
    public mutating func setWall(offsetMilliseconds: Int64) {
        wallOffsetMilliseconds = offsetMilliseconds
    }
}
