public import Base

/// Limits a connection, or a class of work, to a share of the time of the node's thread. It works
/// like a token bucket.
public struct TimeBudget {
    /// The most that one read is charged. A longer read was a pause of the process, which is not
    /// the client's fault.
    public static let costMaximum: Duration = .milliseconds(20)

    private let burst: Duration
    /// The time by which all work so far is paid for. With a share of 10 %, 1 ms of work moves it
    /// 10 ms ahead. While it lies in the future, the budget is used up. It starts far in the past.
    private var paidAt = Instant(nanoseconds: .min / 4)

    /// - Parameter burst: the period whose share may be used all at once.
    public init(burst: Duration = .seconds(2)) { self.burst = burst }

    /// Charges work that took `cost`, given a share of `percent` of the time. Returns until when
    /// further work must wait; nil if there is time left.
    public mutating func spend(_ cost: Duration, percent: Int64, at now: Instant) -> Instant? {
        let paid = max(paidAt.nanoseconds, now.nanoseconds - burst.nanoseconds)
        paidAt = Instant(nanoseconds: paid + cost.nanoseconds * 100 / percent)
        return paidAt > now ? paidAt : nil
    }
}
