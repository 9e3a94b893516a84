import Base

/// A running transfer: bring the target up to date, tell it to campaign, wait for its term.
struct LeadershipTransfer: Sendable {
    let target: RaftMember
    let deadline: Instant
    /// The newest round that was sent with a `timeoutNow` message; nil if none was sent.
    var timeoutNowRound: UInt64?
}
