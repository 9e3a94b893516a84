public import Base

/// The share of the node's thread that one connection may use, with two seconds' worth at once.
public struct TimeBudget {
    private static let burst: Duration = .seconds(2)
    /// A longer read was a pause of the process, which is not the client's fault.
    public static let costMaximum: Duration = .milliseconds(20)

    private var paidAt = Instant(nanoseconds: .min / 4)

    public init() {}

    /// Returns until when the connection must wait; nil if it has time left.
    public mutating func spend(_ cost: Duration, percent: Int64, at now: Instant) -> Instant? {
        let paid = max(paidAt.nanoseconds, now.nanoseconds - Self.burst.nanoseconds)
        paidAt = Instant(nanoseconds: paid + cost.nanoseconds * 100 / percent)
        return paidAt > now ? paidAt : nil
    }
}
