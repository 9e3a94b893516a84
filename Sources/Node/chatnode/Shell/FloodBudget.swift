public import Base

/// The small share of the node's thread that all flooding clients have together, while they are
/// many and could delay ordinary ones.
public struct FloodBudget {
    /// The connections that wait or rest.
    private static let crowdCount = 128
    private static let percent: Int64 = 3
    /// The budget also holds between the requests of ordinary clients. They wait for processors as
    /// well as for this thread, so the node must leave some free before they come.
    private static let protectionTime: Duration = .seconds(5)

    private var budget = TimeBudget(burst: .milliseconds(20))
    private var protectsUntil = Instant(nanoseconds: .min)

    public init() {}

    /// Call it after each read. Returns whether this budget pays for it, instead of the
    /// connection's own.
    ///
    /// - Parameter waitingCount: the connections that wait or rest.
    public mutating func pays(for reads: ReadPattern, waitingCount: Int, at now: Instant) -> Bool {
        if reads.isOrdinary {
            protectsUntil = now + Self.protectionTime
            return false
        }
        return reads.isFlooding && waitingCount >= Self.crowdCount && now < protectsUntil
    }

    /// Returns until when the connection must wait; nil if there is time left.
    public mutating func spend(_ cost: Duration, at now: Instant) -> Instant? {
        budget.spend(cost, percent: Self.percent, at: now)
    }
}
