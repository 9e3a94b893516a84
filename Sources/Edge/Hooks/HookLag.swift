import Base

/// Notices a hook that accepts entries more slowly than they come. No request of such a hook need
/// fail, so only the age of the entries in its requests shows it.
struct HookLag: Sendable {
    private static let ageMillisecondsMaximum: Int64 = 600_000
    /// Old entries that are sent within this time, as after a restart, are no problem.
    private static let patience: Duration = .seconds(60)
    /// Twice the time limit of a request, so a hook that is behind gives a further answer sooner.
    private static let gapMaximum: Duration = .seconds(30)

    /// When the present series of requests with old entries began.
    private var since: Instant?
    /// When that series ends, unless it gets a further request.
    private(set) var endsAt: Instant?
    private(set) var isBehind = false

    /// Records that a request with these events has ended.
    ///
    /// - Parameter pausedUntil: no further request begins earlier.
    mutating func record(_ items: [HookQueue.Item], pausedUntil: Instant, at now: Moment) {
        let limit = WallTime(
            milliseconds: max(0, now.wall.milliseconds - Self.ageMillisecondsMaximum))
        guard let oldest = items.compactMap({ $0.event.storedAt }).min(), oldest < limit else {
            return
        }
        let start = since ?? now.monotonic
        since = start
        endsAt = max(now.monotonic, pausedUntil) + Self.gapMaximum
        isBehind = now.monotonic - start >= Self.patience
    }

    mutating func advance(to now: Instant) {
        if let end = endsAt, end <= now { self = HookLag() }
    }
}
