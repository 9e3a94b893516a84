public import Base
import Settings

/// A leader's view of one follower, for status reports and other code outside of this module.
public struct FollowerStatus: Hashable, Sendable {
    /// How the leader sends entries; the names are etcd's.
    public enum Mode: UInt8, Hashable, Sendable {
        /// One append at a time, until the leader knows where the logs match.
        case probe
        /// As many appends as the window allows.
        case replicate
        /// No appends: the entries that the follower needs are only in a snapshot, which is being
        /// sent.
        case snapshot
    }

    public let member: RaftMember
    /// False for a learner.
    public let isVoter: Bool
    public let mode: Mode
    /// The follower's log is durable and equal to the leader's up to this index.
    public let match: LogIndex
    /// The next entry to send.
    public let next: LogIndex
    /// Sent entries that are not acknowledged yet.
    public let inFlightEntries: Int
    public let lastResponseAt: Instant

    public var node: NodeID { member.node }
    public var isLearner: Bool { !isVoter }
}

/// A leader's progress record of one follower (Raft Fig. 2: nextIndex, matchIndex).
///
/// probe ──matched──▶ replicate ──rejected, unreachable──▶ probe
///   └──entries gone──▶ snapshot ──ended──▶ probe
struct FollowerProgress: Sendable {
    private(set) var mode = FollowerStatus.Mode.probe
    private(set) var match = LogIndex.zero
    private(set) var next: LogIndex
    /// In probe mode: an append is in flight, or the follower is unreachable.
    private(set) var isPaused = false
    /// The appends that are sent but not acknowledged. No more are sent while this window is full.
    private(set) var window = InFlightWindow()
    /// The greatest commit index that was sent to the follower.
    private(set) var commitSent = LogIndex.zero
    /// The number of the newest heartbeat (its round) that the follower has answered.
    var round: UInt64 = 0
    /// The newest round for which the follower was sent a heartbeat.
    var roundSent: UInt64 = 0
    /// No quorum had confirmed `round` when the follower's response arrived. So the follower is one
    /// of the fastest, and rounds for reads go to it first.
    var isPrompt: Bool = false
    /// The time of its last response; until the first one, the time when its tracking began.
    var lastResponseAt: Instant
    /// The follower has responded to this leader in this term.
    var hasResponded = false
    /// No heartbeat response has arrived since the last timed heartbeat. A heartbeat is *timed* if
    /// the heartbeat interval caused it, and not a read.
    private var awaitsHeartbeatResponse = true
    /// `match` at the first response after the previous timed heartbeat. If `match` has not moved
    /// since, appends may have been lost.
    private var matchAtHeartbeat = LogIndex.zero
    /// The end of the leader's log when the present catch-up round began. A round ends when the
    /// follower has reached this index (thesis §4.2.1).
    private var catchUpTarget: LogIndex
    private var catchUpBegan: Instant
    /// Whether the last catch-up round took at most about an election timeout, and the present one
    /// has not taken longer so far. Only then may a learner become a voter.
    private(set) var isCaughtUp = false

    init(next: LogIndex, now: Instant) {
        self.next = next
        lastResponseAt = now
        catchUpTarget = next
        catchUpBegan = now
    }

    /// Ends a catch-up round if it is complete. `last` is the end of the leader's log.
    mutating func measureCatchUp(last: LogIndex, limit: Duration, at now: Instant) {
        let isLong = now - catchUpBegan > limit
        if match >= catchUpTarget {
            isCaughtUp = !isLong && mode == .replicate
            catchUpTarget = last
            catchUpBegan = now
        } else if isLong {
            isCaughtUp = false
        }
    }

    func maySend(_ settings: RaftSettings) -> Bool {
        switch mode {
        case .probe: !isPaused
        case .replicate: !window.isFull(settings)
        case .snapshot: false
        }
    }

    mutating func didSend(through last: LogIndex, bytes: Int, commit: LogIndex) {
        commitSent = max(commitSent, min(commit, last))
        switch mode {
        case .probe: isPaused = true
        case .replicate:
            guard last >= next else { return }
            window.add(last: last, entries: next.previous.distance(to: last), bytes: bytes)
            next = last.next
        case .snapshot: unreachable("an append during a snapshot")
        }
    }

    mutating func didSend(commit: LogIndex) { commitSent = max(commitSent, commit) }

    /// The logs match up to `index`. `firstIndex` is the first entry in the leader's log. Returns
    /// false if the leader knew this already.
    mutating func didMatch(_ index: LogIndex, firstIndex: LogIndex) -> Bool {
        guard index >= match else { return false }
        let isProgress = index > match
        match = index
        next = max(next, index.next)
        switch mode {
        case .probe: becomeReplicate()
        case .replicate: window.free(through: index)
        case .snapshot: if match.next >= firstIndex { becomeReplicate() }
        }
        return isProgress
    }

    /// The follower has rejected an append, because it lacks the leader's entry at `previous`. The
    /// two logs match at most up to `agreement`. Returns false if the rejection is stale.
    mutating func didReject(previous: LogIndex, agreement: LogIndex) -> Bool {
        switch mode {
        case .snapshot: return false
        case .replicate:
            guard previous > match else { return false }
            becomeProbe()
        case .probe:
            guard previous == next.previous, previous > match else { return false }
            next = max(match.next, min(previous, agreement.next))
            isPaused = false
        }
        return true
    }

    mutating func becomeUnreachable() {
        if mode == .replicate { becomeProbe() }
        if mode == .probe { isPaused = true }
    }

    mutating func becomeSnapshot() {
        mode = .snapshot
        window.removeAll()
    }

    /// The transfer of a snapshot has ended; `position` is nil if it failed.
    mutating func snapshotDidEnd(at position: LogIndex?) {
        guard mode == .snapshot else { return }
        becomeProbe()
        if let position { next = max(next, position.next) }
        // After a failure, wait for one more heartbeat before the next attempt.
        isPaused = position == nil
    }

    mutating func heartbeatIntervalDidPass() { awaitsHeartbeatResponse = true }

    /// Returns true if the follower needs an empty append: none was acknowledged between two
    /// heartbeats, or it is being probed and no entry is left to send.
    ///
    /// - Parameter last: the end of the leader's log.
    mutating func didRespondToHeartbeat(last: LogIndex) -> Bool {
        // Heartbeats for reads follow each other faster than a disk syncs, so appends would seem to
        // be lost. Only the first response after each timed heartbeat counts.
        guard awaitsHeartbeatResponse else { return false }
        awaitsHeartbeatResponse = false
        defer { matchAtHeartbeat = match }
        isPaused = false
        // A follower that has the whole log gets no append whose acknowledgement would end probe
        // mode. Without this, a replica that was briefly unreachable would seem to lag for ever.
        if mode == .probe, match == last { becomeReplicate() }
        // After a snapshot of the whole log, there is no entry to probe with either, and the
        // snapshot's acknowledgement may be lost. An empty append asks for it again.
        if mode == .probe { return next > last }
        return mode == .replicate && match < next.previous && match == matchAtHeartbeat
    }

    private mutating func becomeProbe() {
        mode = .probe
        next = match.next
        isPaused = false
        window.removeAll()
    }

    private mutating func becomeReplicate() {
        mode = .replicate
        next = match.next
        isPaused = false
        window.removeAll()
    }

    func status(of member: RaftMember, isVoter: Bool) -> FollowerStatus {
        FollowerStatus(
            member: member, isVoter: isVoter, mode: mode, match: match, next: next,
            inFlightEntries: window.entriesCount, lastResponseAt: lastResponseAt)
    }
}
