import Glibc

/// Processor time: user and system time together.
public enum ProcessorClock {
    /// The processor time of the calling thread.
    public static func ofThisThread() -> Duration {
        .nanoseconds(SystemClock.nanoseconds(of: CLOCK_THREAD_CPUTIME_ID))
    }

    /// The processor time of this process.
    public static func ofThisProcess() -> Duration {
        .nanoseconds(SystemClock.nanoseconds(of: CLOCK_PROCESS_CPUTIME_ID))
    }
}
