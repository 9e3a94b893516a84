/// Moves a counter, such as the next user id, beyond the numbers that a lost history has given out.
/// A state machine applies it at the first command after each election (see `Timelines`).
///
/// A counter rises by less than a million a second, so it stays behind a clock that counts
/// microseconds. It jumps to the higher of two values:
///
/// - The microseconds since 2020. So all histories agree on the order, even if an operator goes
///   back to one copy and then to a newer one.
/// - The counter plus the microseconds since the last command. That covers a counter which is ahead
///   of the clock, for example because the clock was wrong.
///
/// There is no fixed step: a lost history with more elections would have taken more steps.
public struct CounterJump: Sendable {
    /// The beginning of 2020. An origin in 1970 would leave fewer years below the ceiling.
    private static let origin: WallTime = WallTime(milliseconds: 1_577_836_800_000)
    /// Clients need numbers below 2^53. No jump passes this, which leaves 2^50 numbers to count.
    private static let ceiling: UInt64 = 7 << 50
    /// Almost 9 years. A clock that is far ahead thus uses up little, also if that happens again.
    private static let passedMillisecondsMaximum: UInt64 = 1 << 38
    /// 139 years, whose microseconds are still below 2^52.
    private static let ageMillisecondsMaximum: UInt64 = 1 << 42

    private let passed: UInt64
    private let floor: UInt64

    /// - Parameter last: the time of the state's last command; 0 if it has had none.
    public init(from last: WallTime, to now: WallTime) {
        let idle: UInt64 = last.milliseconds > 0 ? Self.milliseconds(from: last, to: now) : 0
        let age: UInt64 = Self.milliseconds(from: Self.origin, to: now)
        passed = min(idle, Self.passedMillisecondsMaximum) * 1_000
        floor = min(age, Self.ageMillisecondsMaximum) * 1_000
    }

    /// The counter's new value, which is never lower.
    public func raising(_ counter: UInt64) -> UInt64 {
        guard counter < Self.ceiling else { return counter }
        return min(max(counter + passed, floor), Self.ceiling)
    }

    private static func milliseconds(from start: WallTime, to end: WallTime) -> UInt64 {
        let last: UInt64 = UInt64(clamping: end.milliseconds)
        return last - min(last, UInt64(clamping: start.milliseconds))
    }
}
