import Base

/// State that only a leader has. It is dropped when the leader steps down.
struct Leadership: Sendable {
    /// By position in the configuration. The leader's own element is unused.
    var followers: [FollowerProgress]
    /// The leader's first entry. Only entries from here on are committed by counting replicas.
    let firstIndex: LogIndex
    /// Until then, late rounds do not depose this leader.
    let lateRoundsAllowedUntil: Instant
    /// The newest confirmation round.
    var round: UInt64 = 0
    /// One round at a time is timed until a quorum has confirmed it.
    var timedRound: (round: UInt64, began: Instant)?
    var reads = ReadQueue()
    var heartbeatDeadline: Instant
    /// In a group with many learners, rounds before this time go only to the voters.
    var learnersDeadline: Instant?
    /// Payload bytes above `firstIndex` that are not committed.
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
