import Base

/// A running transfer of the leadership to another voter, the target. The leader brings the target
/// up to date and tells it to campaign. The target's higher term then makes the leader step down.
struct LeadershipTransfer: Sendable {
    let target: RaftMember
    /// When the leader gives the transfer up, and accepts proposals again.
    let deadline: Instant
}
