import Base
import HistoryStorage
import Placement

/// Decides when the files of a group without a replica on this node go.
extension HistoryStore {
    /// - Parameter isFenced: the node may have lost a part of its log.
    mutating func discardOrphans(
        of node: NodeID, tables: ClusterTables, replicas: ReplicaSet,
        storage: NodeStorage, isFenced: Bool
    ) {
        // The runs of a log that was left may be the last ones until the node is whole again.
        let isWhole = !isFenced && !storage.hasLeftFiles
        for group in orphans where !storage.isRemoving(group) {
            let assignment = tables.assignments[group]
            let isElsewhere = assignment?.voters.contains(node) == false
            let isRetired = tables.hasRetired(group)
            guard isRetired || assignment?.successors.isEmpty == false else {
                if isWhole && isElsewhere || replicas.wasRemoved(group) { discard(group) }
                continue
            }
            guard isWhole, isRetired || isElsewhere || replicas.wasRemoved(group) else { continue }
            // A successor lists the files that it needs only once it has its first state.
            var isAwaited = false
            for (id, planned) in tables.assignments
            where id > group && GroupNumbers.isSuccessor(id) && scope(of: id).descent == nil {
                let isComing = planned.voters.contains(node) && storage.level == .ample
                isAwaited =
                    isAwaited
                    || (replicas.hasReplica(of: id)
                        ? replicas.loggedRules(of: id)?.descent == nil : isComing)
            }
            if !isAwaited { discard(group) }
        }
    }
}

extension ClusterTables {
    /// Whether newer groups have taken the place of this one. It may never have been on this node:
    /// the files that a successor fetches have its ancestors' numbers.
    fileprivate func hasRetired(_ group: ReplicaGroupID) -> Bool {
        guard areComplete, assignments[group] == nil,
            let published = publishedPartitions?.messageGroups
        else { return false }
        return !published.contains(group) && published.contains { $0 > group }
    }
}
