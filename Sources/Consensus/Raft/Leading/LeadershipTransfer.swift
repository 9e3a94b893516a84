import Base

/// A running transfer: bring the target up to date, tell it to campaign, wait for its term.
struct LeadershipTransfer: Sendable {
    let target: RaftMember
    let deadline: Instant
}
