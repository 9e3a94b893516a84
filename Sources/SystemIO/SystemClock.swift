public import Base
import CSystem
import Glibc

/// This machine's clocks.
public enum SystemClock {
    /// The current time. Read it after receiving the bytes or the completion that it is for.
    public static func now() -> Moment {
        Moment(
            monotonic: Instant(nanoseconds: nanoseconds(of: CLOCK_BOOTTIME)),
            wall: WallTime(milliseconds: nanoseconds(of: CLOCK_REALTIME) / 1_000_000))
    }

    /// The current monotonic time, which also advances while the machine is suspended.
    public static func instant() -> Instant {
        Instant(nanoseconds: nanoseconds(of: CLOCK_BOOTTIME))
    }

    /// Blocks this thread until `end`, or until a signal arrives.
    public static func sleep(until end: Instant) {
        let (seconds, rest) = end.nanoseconds.quotientAndRemainder(dividingBy: 1_000_000_000)
        var time = timespec(tv_sec: Int(seconds), tv_nsec: Int(rest))
        let result = clock_nanosleep(CLOCK_BOOTTIME, TIMER_ABSTIME, &time, nil)
        invariant(result == 0 || result == EINTR, "clock_nanosleep failed with \(result)")
    }

    static func nanoseconds(of clock: clockid_t) -> Int64 {
        var time = timespec()
        let result = clock_gettime(clock, &time)
        invariant(result == 0, "clock \(clock) does not exist")
        return Int64(time.tv_sec) * 1_000_000_000 + Int64(time.tv_nsec)
    }
}
