import Base

/// State that only a leader has. It is dropped when the leader steps down.
struct Leadership: Sendable {
    /// By position in the configuration. The leader's own element is unused.
    var followers: [FollowerProgress]
    /// The leader's first entry. Only entries from here on are committed by counting replicas.
    let firstIndex: LogIndex
    /// Until this time, the new leader does not step down because its heartbeats are confirmed
    /// late.
    let lateRoundsAllowedUntil: Instant
    /// The number of the newest round of heartbeats. Followers repeat it to confirm that this node
    /// still leads.
    var round: UInt64 = 0
    /// The round for which the leader is measuring how long a quorum takes to confirm it.
    var timedRound: (round: UInt64, began: Instant)?
    var reads = ReadQueue()
    var heartbeatDeadline: Instant
    /// In a group with many learners, rounds before this time go only to the voters.
    var learnersDeadline: Instant?
    /// The payload bytes of the uncommitted entries after `firstIndex`.
    var uncommittedBytes = 0
    /// The commit index has grown, and followers may not know it yet.
    var hasNewCommit = false
    /// When to send the commit index in a message of its own, to followers that no append or
    /// heartbeat has informed.
    var commitNoticeDeadline: Instant?
    /// When this leader reverts the joint configuration that it has appended, unless that is
    /// committed by then.
    var jointDeadline: Instant?
    /// The running leadership transfer.
    var transfer: LeadershipTransfer?
}
