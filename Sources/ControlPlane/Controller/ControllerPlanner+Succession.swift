import Base
import Placement
import ZooKeeperWire

/// The controller's steps of a split. They go by what the groups' leaders report, not by what was
/// planned. So they also work if the coordination group has lost the znodes that ordered the split.
///
/// A group's assignment is the znode that says which nodes should vote in it, and which should
/// lead. A share is a group with its range of partitions.
extension ControllerPlanner {
    /// Updates a partition map, so that the successors of a split get their partitions once they
    /// have had a leader.
    func publication(_ tables: DecodedTables) -> ControllerChange? {
        if let old = tables.partitions, let map = Self.map(after: old, tables) {
            return ControllerChange(
                reason: .partitions(epoch: map.epoch, groupsCount: map.shardsCount),
                operations: [tables.writing(map.encoded(), to: RookeryPaths.partitions)])
        }
        guard let old = tables.accounts, let map = Self.map(after: old, tables) else {
            return nil
        }
        return ControllerChange(
            reason: .accounts(epoch: map.epoch, groupsCount: map.shardsCount),
            operations: [tables.writing(map.encoded(), to: RookeryPaths.accounts)])
    }

    /// Returns the map in which the successors that have had a leader own their partitions. Nil if
    /// that changes nothing, or if a parent would keep some of its partitions.
    static func map(after old: PartitionMap, _ tables: DecodedTables) -> PartitionMap? {
        let isAccounts = old.messageGroups.contains(where: GroupNumbers.storesAccounts)
        // Only a leader reports `votersInForce`, so a successor that has them has had a leader.
        let begun = tables.groups.keys.filter { id in
            GroupNumbers.isSuccessor(id) && GroupNumbers.storesAccounts(id) == isAccounts
                && tables.facts.votersInForce[id] != nil
        }.compactMap(tables.share)
        guard !begun.isEmpty, old.epoch < UInt64(Int64.max) else { return nil }
        let (before, shares) = (old.shares, old.succeeded(by: begun).shares)
        let whole = Set(before + begun)
        guard shares != before, shares.allSatisfy(whole.contains) else { return nil }
        // The epoch increases by one for each split, so that a lost map can be rebuilt with the
        // same epoch.
        let splitsCount = max(1, shares.count - before.count)
        return PartitionMap(epoch: old.epoch + UInt64(splitsCount), shares: shares)
    }

    /// Deletes the assignment of a split group, once its successors have all its partitions and
    /// none of them names it as its parent any more.
    func retirement(_ tables: DecodedTables) -> ControllerChange? {
        // A waiting cluster can go back to its release, which may still need the parent's znodes.
        guard tables.isFormatServed else { return nil }
        let serving = Set(
            [tables.partitions, tables.accounts].flatMap { $0?.messageGroups ?? [] })
        for id in tables.groups.keys where !serving.contains(id) {
            let map = GroupNumbers.storesAccounts(id) ? tables.accounts : tables.partitions
            guard let share = tables.share(of: id),
                let heirs = map?.successors(of: share)?.map(\.group),
                heirs.allSatisfy({ tables.groups[$0] != nil }),
                !tables.groups.values.contains(where: { $0.parent == id })
            else { continue }
            let operations: [MultiOperation] =
                heirs.compactMap { tables.checking(RookeryPaths.group($0)) }
                + Self.deletions(of: RookeryPaths.group(id), tables)
            return ControllerChange(reason: .retirement(id), operations: operations)
        }
        return nil
    }

    /// The operations that delete `root` and its descendants, children first.
    private static func deletions(of root: ZnodePath, _ tables: DecodedTables) -> [MultiOperation] {
        tables.facts.znodes.filter { $0.key == root || $0.key.isDescendant(of: root) }.reversed()
            .map { .delete(DeleteRequest(path: $0.key, version: $0.value.version)) }
    }
}
