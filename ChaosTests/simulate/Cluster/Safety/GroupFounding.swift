public import Base
import Placement

/// From when on a group without a leader counts as an outage.
public enum GroupFounding {
    /// Other groups are created only when the coordination group has committed. In a slow cluster
    /// that can take long, and `node_fenced` tells of it meanwhile.
    public static func isDue(
        _ group: ReplicaGroupID, commits: SortedMap<ReplicaGroupID, LogIndex>, isClusterSlow: Bool
    ) -> Bool {
        func hasCommitted(_ group: ReplicaGroupID) -> Bool { commits[group] ?? .zero > .zero }
        return hasCommitted(GroupNumbers.coordination) && (!isClusterSlow || hasCommitted(group))
    }
}
