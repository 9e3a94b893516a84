import Base

/// Makes reads linearizable: it delays each read until the local tree is at least as new as any
/// reply that any node gave before the read arrived.
///
/// A barrier asks the leader for its commit index (Raft's ReadIndex), and is passed when this node
/// has applied that index. Each read waits for a barrier that is requested after the read arrives.
/// All reads of one iteration of the event loop share one barrier, and a later barrier also serves
/// earlier reads.
struct ReadBarriers: Sendable {
    private struct Reached: Sendable {
        let barrier: CoordinationBarrier
        let index: LogIndex
    }

    /// Reads that wait for this or an earlier barrier may be served.
    private(set) var passed = CoordinationBarrier.none
    /// The barrier that new reads wait for.
    private var open = CoordinationBarrier(1)
    /// Whether a barrier must be requested.
    private(set) var isWanted = false
    /// When a failed barrier is requested again.
    private(set) var retryAt: Instant?
    private var inFlight: [CoordinationBarrier] = []
    /// Barriers whose index is not applied here yet.
    private var reached: [Reached] = []

    private static let retryDelay: Duration = .milliseconds(20)

    /// Returns the barrier for which a read that arrives now must wait.
    mutating func join() -> CoordinationBarrier {
        isWanted = true
        return open
    }

    /// - Parameter maximum: the most barriers that may wait for the leader's answer.
    func isDue(maximum: Int) -> Bool { isWanted && retryAt == nil && inFlight.count < maximum }

    /// Returns the barrier to request now, if any.
    mutating func request(maximum: Int) -> CoordinationBarrier? {
        guard isDue(maximum: maximum) else { return nil }
        isWanted = false
        let barrier = open
        open = CoordinationBarrier(barrier.rawValue + 1)
        inFlight.append(barrier)
        return barrier
    }

    /// The leader has answered the barrier with this commit index.
    mutating func reach(_ barrier: CoordinationBarrier, at index: LogIndex) {
        guard let position = inFlight.firstIndex(of: barrier) else { return }
        inFlight.remove(at: position)
        reached.append(Reached(barrier: barrier, index: index))
    }

    mutating func fail(_ barrier: CoordinationBarrier, at now: Instant) {
        guard let position = inFlight.firstIndex(of: barrier) else { return }
        inFlight.remove(at: position)
        isWanted = true
        retryAt = now + Self.retryDelay
    }

    /// The leader changed, so barriers requested from the old one may never be answered.
    mutating func restart() {
        if !inFlight.isEmpty { isWanted = true }
        inFlight = []
        retryAt = nil
    }

    mutating func timeDidAdvance(to now: Instant) {
        if let at = retryAt, at <= now { retryAt = nil }
    }

    /// Call this when the log is applied through `index`. Returns whether that passes another
    /// barrier.
    mutating func advance(through index: LogIndex) -> Bool {
        guard !reached.isEmpty else { return false }
        let before = passed
        for item in reached where item.index <= index { passed = max(passed, item.barrier) }
        reached.removeAll { $0.index <= index }
        return passed > before
    }
}
