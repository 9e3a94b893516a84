import Base
import Placement
import Testing
import simulate

@Suite("The checker of outages")
struct OutageCheckerTests {
    private let group = GroupNumbers.messages(of: ShardID(0))

    /// The first leader of the coordination group may be cut off before its first commit. The other
    /// groups do not exist until another leader has committed, so they cannot have an outage.
    @Test("expects no group before the coordination group has committed")
    func firstCommit() {
        var commits = SortedMap<ReplicaGroupID, LogIndex>()
        commits[GroupNumbers.coordination] = .zero
        #expect(!GroupFounding.isDue(group, commits: commits, isClusterSlow: false))
        commits[GroupNumbers.coordination] = LogIndex(1)
        #expect(GroupFounding.isDue(group, commits: commits, isClusterSlow: false))
    }

    @Test("expects a group of a slow cluster only after that group's own first commit")
    func slowCluster() {
        var commits = SortedMap<ReplicaGroupID, LogIndex>()
        commits[GroupNumbers.coordination] = LogIndex(1)
        #expect(!GroupFounding.isDue(group, commits: commits, isClusterSlow: true))
        commits[group] = LogIndex(1)
        #expect(GroupFounding.isDue(group, commits: commits, isClusterSlow: true))
    }
}
