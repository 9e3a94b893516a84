import Base

/// Assigns time slots with a fixed interval between them.
struct Pace: Sendable {
    let interval: Duration
    /// The earliest time of the next slot. It begins far in the past, but leaves room for
    /// arithmetic.
    private var next = Instant(nanoseconds: .min / 4)

    /// - Parameter perSecond: at least 1.
    init(perSecond: Int) { interval = .nanoseconds(1_000_000_000 / Int64(max(1, perSecond))) }

    /// The first free slot.
    func slot(at now: Instant) -> Instant { max(next, now) }

    mutating func take(at now: Instant) -> Instant {
        let slot = slot(at: now)
        next = slot + interval
        return slot
    }
}
