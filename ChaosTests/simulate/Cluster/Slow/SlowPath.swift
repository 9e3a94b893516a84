import Base
import FaultTesting

/// What distance, a `SlowSpell` and a `LinkLag` add to one direction of a link. It behaves as TCP
/// does: a lost packet comes late, and nothing overtakes it.
struct SlowPath: Sendable {
    /// The delay that distance causes, and the one that a spell causes, in nanoseconds.
    var distance: Int64 = 0
    var delay: Int64 = 0
    var loss = 0.0
    var lag: LinkLag?
    /// The bandwidth of all connections together; nil for no limit.
    var bytesPerSecond: Int64?
    /// The node whose port is the bottleneck, so that all its paths of one direction share a queue.
    var sharedPort: Int?
    var busyUntil = WorldTime.start

    /// A full queue drops packets, so TCP does not let it grow beyond this time.
    private static let queueMaximum = 20 * Nanoseconds.second

    var isSlow: Bool { distance + delay > 0 || loss > 0 || bytesPerSecond != nil || lag != nil }

    /// The extra nanoseconds that these bytes take.
    mutating func transit(of bytesCount: Int, at now: WorldTime, _ random: inout SeededRandom)
        -> Int64
    {
        var time = distance + (lag?.delay(at: now) ?? 0)
        if delay > 0 { time += random.within(delay...delay * 102 / 100) }
        var retry = VirtualNetwork.firstRetry + 2 * time
        while loss > 0, retry < Self.queueMaximum, random.chance(loss) {
            (time, retry) = (time + retry, 2 * retry)
        }
        guard let bytesPerSecond else { return time }
        let end = max(busyUntil, now).advanced(
            by: Int64(bytesCount) * Nanoseconds.second / bytesPerSecond)
        busyUntil = min(end, now.advanced(by: Self.queueMaximum))
        return time + busyUntil.nanoseconds - now.nanoseconds
    }
}
