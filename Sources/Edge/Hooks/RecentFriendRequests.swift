import Base
import MembershipWire

/// The friend requests that this node has applied without leading their group.
///
/// No group stores which requests have rung. So a new leader repeats the latest ones, in case its
/// predecessor has died before it could send them.
struct RecentFriendRequests: Sendable {
    /// Enough for the reading time and an election.
    private static let lifetimeMilliseconds: Int64 = 10_000
    /// Longer, so that a leader whose clock is a little behind still notifies.
    private static let replayMilliseconds: Int64 = 30_000
    /// One more replaces the oldest.
    private static let countMaximum = 4_096

    private var all: ArraySlice<(request: FriendRequest, group: ReplicaGroupID)> = []

    /// Whether a replica applies the request long after it was made, as at a start.
    static func isReplay(_ request: FriendRequest, at now: WallTime) -> Bool {
        request.time.milliseconds <= now.milliseconds &- replayMilliseconds
    }

    private static func isRecent(_ request: FriendRequest, at now: WallTime) -> Bool {
        request.time.milliseconds > now.milliseconds &- lifetimeMilliseconds
    }

    mutating func add(_ request: FriendRequest, of group: ReplicaGroupID, at now: WallTime) {
        all = all.drop { !Self.isRecent($0.request, at: now) }.suffix(Self.countMaximum - 1)
        all.append((request, group))
    }

    mutating func take(of group: ReplicaGroupID, at now: WallTime) -> [FriendRequest] {
        let own = all.filter { $0.group == group }.map(\.request)
        all = all.filter { $0.group != group }[...]
        return own.filter { Self.isRecent($0, at: now) }
    }
}
