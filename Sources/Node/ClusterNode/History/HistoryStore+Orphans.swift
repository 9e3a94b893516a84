import Base
import HistoryStorage
import NodeReplicas
import Placement
import Settings

/// Decides when to delete the history files of a group that has no replica on this node. Such a
/// group is called an orphan. Each group on the node keeps a list of the files that it needs, and a
/// file is deleted when no list has it. So the parent of a split stays an orphan, with its list,
/// until its successors here have put the shared files on their own lists.
///
/// A group is *retired* when it was split and the controller has deleted its assignment. The
/// *published* partition map is the one that the controller has written into the tables.
extension HistoryStore {
    /// Begins to give up the files of each orphan that this node no longer needs.
    ///
    /// - Parameter isFenced: the node is not registered, and may have lost some of its log.
    mutating func discardOrphans(
        of node: NodeID, tables: ClusterTables, replicas: ReplicaSet,
        storage: NodeStorage, isFenced: Bool, at now: Instant
    ) {
        // While the node is fenced or has set a damaged log aside (`hasLeftFiles`), an orphan's
        // files may be the last copies. So the node keeps its orphans until that is over. The only
        // exception is a group that has not split, and whose replica the node has removed itself.
        let isSound = !isFenced && !storage.hasLeftFiles
        // Keep all files while the cluster's format is unknown, or too old for this program.
        guard tables.isFormatServed else { return }
        for group in orphans where !storage.isRemoving(group) {
            let assignment = tables.assignments[group]
            let isElsewhere = assignment?.voters.contains(node) == false
            let share = share(ofOrphan: group, tables: tables, replicas: replicas)
            let isRetired = tables.hasRetired(group, with: share)
            let readers = tables.readers(ofOrphan: group, with: share)?.filter {
                // A successor on this node need not be asked: its own list keeps its files.
                !replicas.hasReplica(of: $0)
            }
            guard isRetired || assignment?.successors.isEmpty == false else {
                if isSound && isElsewhere || replicas.wasRemoved(group) {
                    letGo(group, releasedBy: readers, at: now)
                }
                continue
            }
            guard isSound, isRetired || isElsewhere || replicas.wasRemoved(group) else { continue }
            // Wait for the successors that this node has or will get. A successor lists the files
            // that it needs only once it has got a state, whose `descent` names its ancestors. A
            // node that is short of disk space gets no new replica.
            var isAwaited = false
            for (id, planned) in tables.assignments
            where id > group && GroupNumbers.isSuccessor(id) && GroupNumbers.storesMessages(id) {
                let isRelated = (share?.partitions ?? .allPartitions)
                    .overlaps(planned.partitions ?? .allPartitions)
                guard isRelated, scope(of: id).descent == nil else { continue }
                let isComing = planned.voters.contains(node) && storage.level == .ample
                isAwaited =
                    isAwaited
                    || (replicas.hasReplica(of: id)
                        ? replicas.loggedRules(of: id)?.descent == nil : isComing)
            }
            if !isAwaited { letGo(group, releasedBy: readers, at: now) }
        }
    }

    /// Offers the orphan's files to the groups that may need them. The files are deleted once those
    /// groups have released them, that is, have answered that they do not need this copy.
    ///
    /// - Parameter readers: those groups; nil while they are not known.
    private mutating func letGo(
        _ orphan: ReplicaGroupID, releasedBy readers: [ReplicaGroupID]?, at now: Instant
    ) {
        if isPlanted(.orphanRemovedUnasked) { return discard(orphan) }
        if let readers { offer(orphan, to: readers, at: now) }
    }

    /// The orphan's partitions; nil if this node cannot tell them.
    ///
    /// The tables no longer list a retired group. If the cluster began with that group, its
    /// partitions follow from the initial number of message groups, which is in the coordination
    /// group's rules. If it was a successor itself, they are in the `Descent` of any replica on
    /// this node that descends from it.
    private func share(
        ofOrphan group: ReplicaGroupID, tables: ClusterTables, replicas: ReplicaSet
    ) -> GroupShare? {
        if let listed = tables.share(of: group) { return listed }
        guard GroupNumbers.isSuccessor(group) else {
            let first = replicas.loggedRules(of: GroupNumbers.coordination)?.partitions(of: group)
            return first.flatMap { $0.isEmpty ? nil : GroupShare(group, partitions: $0) }
        }
        let ancestors = tables.assignments.keys.flatMap { scope(of: $0).descent?.ancestors ?? [] }
        return ancestors.first { $0.share.group == group }?.share
    }
}

extension ClusterTables {
    /// The serving groups that may read the orphan's files; nil if the tables name none yet.
    fileprivate func readers(ofOrphan group: ReplicaGroupID, with share: GroupShare?)
        -> [ReplicaGroupID]?
    {
        guard let published = publishedPartitions else { return nil }
        if published.messageGroups.contains(group) { return [group] }
        let successors = published.shares.filter {
            $0.group > group && GroupNumbers.isSuccessor($0.group)
                && $0.partitions.overlaps(share?.partitions ?? .allPartitions)
        }
        return successors.isEmpty ? nil : successors.map(\.group)
    }

    /// Whether newer groups have taken the place of this one. The group may never have been on this
    /// node, because the files that a successor fetches are named after its ancestors.
    ///
    /// - Parameter share: nil if no replica on this node descends from the group. The group then
    ///   counts as retired if the published map lacks it but has a higher number, since groups
    ///   enter that map in the order of their numbers.
    fileprivate func hasRetired(_ group: ReplicaGroupID, with share: GroupShare?) -> Bool {
        guard areComplete, assignments[group] == nil else { return false }
        if let share { return successors(ofRetired: share) != nil }
        guard let published = publishedPartitions?.messageGroups else { return false }
        return !published.contains(group) && published.contains { $0 > group }
    }
}
