public import Base

/// Decides when a node closes the connections that it refuses.
///
/// A client that is refused at once can come back at once, and each new connection costs the node
/// and the kernel more than a request. So if there are many, the node keeps them open and closes
/// them one after the other.
public struct RefusalPace {
    /// When there are many refused connections, one is closed in each such interval.
    private static let interval: Duration = .milliseconds(25)
    private static let delayMaximum: Duration = .seconds(30)

    /// Lets 100 connections pass without a delay.
    private var budget = TimeBudget(burst: interval * 100)

    public init() {}

    /// When to close the next refused connection. Nil means at once, which is also the answer if
    /// too many wait already.
    public mutating func next(at now: Instant) -> Instant? {
        var spent = budget
        let end = spent.spend(Self.interval, percent: 100, at: now)
        if let end, end - now > Self.delayMaximum { return nil }
        budget = spent
        return end
    }
}
