#if canImport(FoundationEssentials)
    import FoundationEssentials
#else
    import Foundation
#endif

/// The clocks and the randomness of the device, without a call that only Linux has.
enum DeviceSystem {
    private static let origin = ContinuousClock.now

    static func now() -> Moment {
        let milliseconds = Int64(Date().timeIntervalSince1970 * 1_000)
        return Moment(monotonic: instant(), wall: WallTime(milliseconds: milliseconds))
    }

    /// The monotonic time, which also advances while the device sleeps.
    static func instant() -> Instant {
        Instant(nanoseconds: origin.duration(to: .now).nanoseconds)
    }

    static func seed() -> UInt64 {
        var generator = SystemRandomNumberGenerator()
        return generator.next()
    }
}
