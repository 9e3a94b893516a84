import Base
import Replication

/// The followers that have said that they have no space for commands, in the groups that this node
/// leads.
struct FullPeers: Sendable {
    /// How long a follower's report counts. The follower renews it each time that it is sent
    /// commands.
    private static let validity: Duration = .milliseconds(1_500)

    private var fullUntil = SortedMap<ReplicaGroupID, SortedMap<NodeID, Instant>>()

    mutating func record(_ node: NodeID, in group: ReplicaGroupID, at now: Instant) {
        fullUntil[group, default: SortedMap()][node] = now + Self.validity
    }

    /// Whether the full followers block the group: the voters that still have space are too few for
    /// a majority.
    func block(
        _ group: ReplicaGroupID, router: RequestRouter<RequestPurpose>, at now: Instant
    ) -> Bool {
        guard let full = fullUntil[group] else { return false }
        let voters = router.voters(of: group)
        let count = voters.count { full[$0].map { $0 > now } ?? false }
        return count > 0 && 2 * count >= voters.count
    }
}
