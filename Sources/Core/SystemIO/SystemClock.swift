public import Base
import CSystem
import Glibc

/// This machine's clocks.
public enum SystemClock {
    /// The current time. To get the time of an event, call it after reading the event, so that the
    /// time is never earlier than the event.
    public static func now() -> Moment {
        Moment(
            monotonic: Instant(nanoseconds: nanoseconds(of: CLOCK_BOOTTIME)),
            wall: WallTime(milliseconds: nanoseconds(of: CLOCK_REALTIME) / 1_000_000))
    }

    /// The current monotonic time, which also advances while the machine is suspended.
    public static func instant() -> Instant {
        Instant(nanoseconds: nanoseconds(of: CLOCK_BOOTTIME))
    }

    static func nanoseconds(of clock: clockid_t) -> Int64 {
        var time = timespec()
        let result = clock_gettime(clock, &time)
        invariant(result == 0, "clock \(clock) does not exist")
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}
