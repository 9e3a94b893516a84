import Base

/// State that only a leader has. It is dropped when the leader steps down.
struct Leadership: Sendable {
    /// The progress of each replica, in the order of `Electorate.members`. The leader's own element
    /// is unused.
    var followers: [FollowerProgress]
    /// The index of the first entry of this leader's term. Only entries from here on are committed
    /// by counting replicas.
    let firstIndex: LogIndex
    /// A leader steps down if a quorum takes too long to confirm its heartbeats. A new leader is
    /// exempt from that rule until this time.
    let lateRoundsAllowedUntil: Instant
    /// The number of the newest round of heartbeats. Followers repeat it to confirm that this node
    /// still leads.
    var round: UInt64 = 0
    /// The round for which the leader is measuring how long a quorum takes to confirm it.
    var timedRound: (round: UInt64, began: Instant)?
    /// The reads that wait until a quorum confirms a round.
    var reads = ReadQueue()
    /// Set while reads wait for a round that only the prompt voters have got. The other voters get
    /// it at this time.
    var otherVotersDeadline: Instant?
    var heartbeatDeadline: Instant
    /// In a group with many learners, rounds of heartbeats before this time go only to the voters.
    /// That saves messages, and no quorum counts the responses of learners.
    var learnersDeadline: Instant?
    /// The payload bytes of the uncommitted entries after `firstIndex`.
    var uncommittedBytes = 0
    /// The commit index has grown, and followers may not know it yet.
    var hasNewCommit = false
    /// When to send the commit index in a message of its own, to followers that no append or
    /// heartbeat has informed.
    var commitNoticeDeadline: Instant?
    /// Set when this leader begins a change of voters with a joint configuration. If that
    /// configuration is not committed by this time, the leader returns to the old voters.
    var jointDeadline: Instant?
    /// The running leadership transfer.
    var transfer: LeadershipTransfer?
}
