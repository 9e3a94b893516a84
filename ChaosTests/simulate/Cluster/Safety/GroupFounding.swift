public import Base
import Placement

/// Decides from when on a group of a new cluster must have a leader.
public enum GroupFounding {
    /// Whether the group must have a leader by now. Other groups are created only after the
    /// coordination group's first commit. In a slow cluster that can take long, so there a group
    /// counts only from its own first commit on. The problem `node_fenced` covers the time before.
    public static func isDue(
        _ group: ReplicaGroupID, commits: SortedMap<ReplicaGroupID, LogIndex>, isClusterSlow: Bool
    ) -> Bool {
        func hasCommitted(_ group: ReplicaGroupID) -> Bool { commits[group] ?? .zero > .zero }
        return hasCommitted(GroupNumbers.coordination) && (!isClusterSlow || hasCommitted(group))
    }
}
