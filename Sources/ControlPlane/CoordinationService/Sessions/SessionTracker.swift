import Coordination
import Base
import ZooKeeperWire

/// Tracks on the leader when each session was last active, and finds those that have been silent
/// for too long.
///
/// Time is divided into ticks of equal length. Deadlines are rounded up to the next tick, with one
/// bucket of sessions per tick. A touch, which reports a client's activity, changes only the
/// session's own deadline. When a bucket's tick has come, sessions with a later deadline move to
/// the bucket of that deadline. `pause` stops the tracker's clock for the time in which the node
/// did not run.
struct SessionTracker: Sendable {
    private struct Key: RawRepresentable, Sendable {
        let rawValue: UInt64
        init(rawValue: UInt64) { self.rawValue = rawValue }
        init(_ id: CoordinationSessionID) { rawValue = UInt64(bitPattern: id.rawValue) }
        var id: CoordinationSessionID { CoordinationSessionID(Int64(bitPattern: rawValue)) }
    }

    private struct Tracked: Sendable {
        /// The first tick at which the session is overdue.
        var deadline: Int64
        var timeoutMilliseconds: Int32
        /// The zxid at which the session got its present connection.
        var attachment: Zxid
        /// The end of the timeout, in nanoseconds of the tracker's clock, for a session that has
        /// been silent since this node became the leader. It is not rounded to a tick, since each
        /// transfer of the leadership would round it up again.
        var silentUntil: Int64?
    }

    private let tickNanoseconds: Int64
    private var tracked = HashTable<Key, Tracked>()
    private var buckets = SortedMap<Int64, [CoordinationSessionID]>()
    /// Whether deadlines were shortened since the buckets were filled.
    private var areBucketsLate = false
    private var paused: Duration = .zero

    init(tick: Duration) { tickNanoseconds = tick.nanoseconds }

    /// A session was opened, or has moved to another connection. Its whole timeout begins.
    mutating func track(_ session: CoordinationSession, at now: Instant) {
        guard !session.isClosing else { return }
        let deadline = Self.deadline(
            after: session.timeoutMilliseconds, now.nanoseconds - paused.nanoseconds,
            tickNanoseconds)
        let isKnown = tracked[Key(session.id)] != nil
        tracked[Key(session.id)] = Tracked(
            deadline: deadline, timeoutMilliseconds: session.timeoutMilliseconds,
            attachment: session.attachment)
        // If the timeout became shorter, the session stays in its later bucket and never expires
        // too early.
        if !isKnown { buckets[deadline, default: []].append(session.id) }
    }

    /// A new leader found the session in the tree. Its whole timeout begins.
    mutating func takeOver(_ session: CoordinationSession, at now: Instant) {
        track(session, at: now)
        let end = running(now) + Int64(session.timeoutMilliseconds) * 1_000_000
        _ = tracked.update(Key(session.id)) { $0.silentUntil = end }
    }

    /// Returns the sessions that have been silent since `takeOver`. A leader that transfers the
    /// leadership sends them to the next one, so that their timeouts do not restart.
    func silent(at now: Instant) -> [SilentSessions.Session] {
        let all = tracked.sortedKeys().compactMap { key -> SilentSessions.Session? in
            guard let session = tracked[key], let end = session.silentUntil else { return nil }
            return SilentSessions.Session(
                attached: ExpiringSession(key.id, attachment: session.attachment),
                millisecondsLeft: Int32(clamping: (end - running(now)) / 1_000_000 + 1))
        }
        return Array(all.prefix(SilentSessions.sessionsMaximum))
    }

    /// Shortens the timeout of a session that is still silent to what was left of it under the
    /// previous leader.
    mutating func shorten(_ silent: SilentSessions.Session, at now: Instant) {
        let id = silent.attached.session
        let end = running(now) + Int64(silent.millisecondsLeft) * 1_000_000
        guard var session = tracked[Key(id)], session.attachment == silent.attached.attachment,
            let whole = session.silentUntil, end < whole
        else { return }
        session.silentUntil = end
        session.deadline = end / tickNanoseconds + 1
        tracked[Key(id)] = session
        areBucketsLate = true
    }

    /// Puts every session into the bucket of its deadline.
    private mutating func refillBuckets() {
        areBucketsLate = false
        buckets = SortedMap()
        for key in tracked.sortedKeys() {
            guard let deadline = tracked[key]?.deadline else { continue }
            buckets[deadline, default: []].append(key.id)
        }
    }

    /// The tracker's clock in nanoseconds, without the pauses.
    private func running(_ now: Instant) -> Int64 { now.nanoseconds - paused.nanoseconds }

    /// The session's client was active on this or another node.
    mutating func touch(_ id: CoordinationSessionID, at now: Instant) {
        let running = now.nanoseconds - paused.nanoseconds
        let tick = tickNanoseconds
        _ = tracked.update(Key(id)) { session in
            let later = Self.deadline(after: session.timeoutMilliseconds, running, tick)
            session.deadline = max(session.deadline, later)
            session.silentUntil = nil
        }
    }

    mutating func forget(_ id: CoordinationSessionID) { tracked.removeValue(forKey: Key(id)) }

    /// This node did not run for `duration` and may not have read all touches, so this time does
    /// not count.
    mutating func pause(_ duration: Duration) { paused += duration }

    /// Returns sessions whose deadlines have passed. They are returned again a tick later, until
    /// they are forgotten.
    mutating func overdue(at now: Instant, maximum: Int) -> [CoordinationSessionID] {
        if areBucketsLate { refillBuckets() }
        let current = tick(at: now)
        var overdue: [CoordinationSessionID] = []
        while let (tick, ids) = buckets.first, tick <= current, overdue.count < maximum {
            buckets.removeValue(forKey: tick)
            var rest: [CoordinationSessionID] = []
            for id in ids {
                guard let session = tracked[Key(id)] else { continue }
                if session.deadline > current {
                    buckets[session.deadline, default: []].append(id)
                } else if overdue.count < maximum {
                    overdue.append(id)
                    buckets[current + 1, default: []].append(id)
                } else {
                    rest.append(id)
                }
            }
            if !rest.isEmpty { buckets[tick] = rest }
        }
        return overdue
    }

    /// Returns those of `ids` that are still overdue. Before it expires sessions, the leader
    /// confirms that it still leads, and a touch may have arrived meanwhile.
    func stillOverdue(_ ids: [CoordinationSessionID], at now: Instant) -> [ExpiringSession] {
        let current = tick(at: now)
        return ids.compactMap { id in
            guard let session = tracked[Key(id)], session.deadline <= current else { return nil }
            return ExpiringSession(id, attachment: session.attachment)
        }
    }

    private func tick(at now: Instant) -> Int64 {
        (now.nanoseconds - paused.nanoseconds) / tickNanoseconds
    }

    private static func deadline(
        after milliseconds: Int32, _ running: Int64, _ tick: Int64
    ) -> Int64 {
        (running + Int64(milliseconds) * 1_000_000) / tick + 1
    }
}
