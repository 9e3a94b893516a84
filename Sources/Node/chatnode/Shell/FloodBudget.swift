public import Base

/// Limits all flooding clients together to a small share of the node's thread, while they are many
/// and could delay ordinary clients. A client floods if it sends faster than it is read.
public struct FloodBudget {
    /// The budget applies only while at least this many connections wait to be read or are
    /// throttled.
    private static let crowdCount = 128
    /// The share of the thread's time that all flooding clients together may use.
    private static let percent: Int64 = 3
    /// How long the budget stays in force after the last read of an ordinary client: one that sends
    /// little, or sends real work such as messages. Its next request is delayed by a busy machine
    /// as well as by a busy thread. So the node must already be throttling the floods, and leaving
    /// processors idle, when that request comes.
    private static let protectionTime: Duration = .seconds(5)

    private var budget = TimeBudget(burst: .milliseconds(20))
    private var protectsUntil = Instant(nanoseconds: .min)

    public init() {}

    /// Call it after each read. Returns whether the read is charged to this budget, instead of the
    /// connection's own.
    ///
    /// - Parameter waitingCount: the connections that wait to be read or are throttled.
    public mutating func pays(for reads: ReadPattern, waitingCount: Int, at now: Instant) -> Bool {
        if reads.isOrdinary {
            protectsUntil = now + Self.protectionTime
            return false
        }
        return reads.isFlooding && waitingCount >= Self.crowdCount && now < protectsUntil
    }

    /// Charges the time of a read. Returns until when the connection must wait; nil if the budget
    /// is not used up.
    public mutating func spend(_ cost: Duration, at now: Instant) -> Instant? {
        budget.spend(cost, percent: Self.percent, at: now)
    }
}
