/// A time of this node's monotonic clock (CLOCK_BOOTTIME) in nanoseconds, for deadlines and leases.
public struct Instant: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let nanoseconds: Int64
    @inlinable public init(nanoseconds: Int64) { self.nanoseconds = nanoseconds }

    @inlinable
    public static func < (left: Instant, right: Instant) -> Bool {
        left.nanoseconds < right.nanoseconds
    }

    @inlinable
    public static func + (instant: Instant, duration: Duration) -> Instant {
        Instant(nanoseconds: instant.nanoseconds + duration.nanoseconds)
    }

    @inlinable
    public static func - (left: Instant, right: Instant) -> Duration {
        Duration(attoseconds: Int128(left.nanoseconds - right.nanoseconds) &* 1_000_000_000)
    }

    public var description: String { "\(nanoseconds / 1_000_000)ms" }
}

extension Duration {
    /// Whole nanoseconds.
    @inlinable public var nanoseconds: Int64 {
        // Up to nine seconds fit into 64 bits, where dividing is much cheaper.
        let short = Int64(truncatingIfNeeded: attoseconds)
        guard Int128(short) == attoseconds else { return Int64(attoseconds / 1_000_000_000) }
        return short / 1_000_000_000
    }
}

/// Milliseconds since 1970, from the wall clock or a replica group's log time. The wall clock can
/// jump, so timeouts use `Instant` instead.
public struct WallTime: Hashable, Comparable, Sendable, CustomStringConvertible {
    public let milliseconds: Int64
    @inlinable public init(milliseconds: Int64) { self.milliseconds = milliseconds }

    @inlinable
    public static func < (left: WallTime, right: WallTime) -> Bool {
        left.milliseconds < right.milliseconds
    }

    public var description: String { "\(milliseconds)" }
}

/// The monotonic time and the wall time together, taken after the node has read an event.
public struct Moment: Hashable, Sendable {
    public let monotonic: Instant
    public let wall: WallTime

    @inlinable public init(monotonic: Instant, wall: WallTime) {
        self.monotonic = monotonic
        self.wall = wall
    }
}

extension Instant {
    /// The first of some deadlines; nil if there is none.
    @inlinable
    public static func earliest(_ first: Instant?, _ second: Instant?, _ third: Instant? = nil)
        -> Instant?
    {
        guard let any = first ?? second ?? third else { return nil }
        return Swift.min(any, Swift.min(second ?? any, third ?? any))
    }
}
