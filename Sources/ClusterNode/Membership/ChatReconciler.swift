import Base
import Gateway
import Membership
import Placement
import Raft
import Replication
import Settings

/// Makes the groups agree on their chats again after a restore or a recovery. It works on the
/// leader of the membership group, with one request at a time.
///
/// Each new leader, each recovery in the tables and each split begins a `ChatComparison` for every
/// message group. Nearly always its first answer ends it. The membership group records the others
/// when they are done, so a leader that takes over repeats only those that were not.
struct ChatReconciler: Sendable {
    /// What began the comparisons.
    private struct Occasion: Equatable, Sendable {
        let term: Term
        let recoveries: [GroupRecovery]
        let groups: [ReplicaGroupID]
    }

    private var occasion: Occasion?
    /// The first one has the turn.
    private var comparisons: [ChatComparison] = []
    private var isWaiting = false

    /// Call it about once a second. Pass the response to the request to `answered`.
    mutating func start(_ replicas: ReplicaSet, _ tables: ClusterTables) -> ClusterRequest? {
        guard !isWaiting, !isPlanted(.chatsNotReconciled) else { return nil }
        let present = Self.occasion(replicas, tables)
        if present != occasion {
            occasion = present
            comparisons = present?.groups.map(ChatComparison.init(of:)) ?? []
        }
        while !comparisons.isEmpty {
            let request = replicas.withMembership(of: GroupNumbers.membership) {
                comparisons[0].request($0, tables.partitions)
            }
            if let request = request ?? nil {
                isWaiting = true
                return request
            }
            comparisons.removeFirst()
        }
        return nil
    }

    /// Returns the next request. After a failure, the other groups have their turn first.
    mutating func answered(
        _ response: ClusterResponse, _ replicas: ReplicaSet, _ tables: ClusterTables
    ) -> ClusterRequest? {
        isWaiting = false
        guard !comparisons.isEmpty, Self.occasion(replicas, tables) == occasion else {
            (occasion, comparisons) = (nil, [])
            return nil
        }
        guard
            replicas.withMembership(
                of: GroupNumbers.membership, { comparisons[0].take(response, $0) }) == true
        else {
            comparisons.append(comparisons.removeFirst())
            return nil
        }
        return start(replicas, tables)
    }

    /// Nil unless this node leads the membership group, and has applied all that it inherited.
    private static func occasion(_ replicas: ReplicaSet, _ tables: ClusterTables) -> Occasion? {
        let group = GroupNumbers.membership
        guard replicas.isLeader(of: group), let raft = replicas.raft(of: group),
            raft.term(at: replicas.applied(of: group)) == raft.term,
            replicas.loggedRules(of: group)?.timelines.isCurrent(in: raft.era) == true
        else { return nil }
        return Occasion(
            term: raft.term, recoveries: tables.recoveries.values,
            groups: tables.partitions.messageGroups)
    }
}
