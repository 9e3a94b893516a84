import Base
import Placement
import ZooKeeperWire

/// The controller's steps of a split. They read what the groups have done, not what was planned, so
/// they also repair a tree that has lost the plan.
extension ControllerPlanner {
    /// Updates a partition map, so that the successors of a split get their partitions once they
    /// have had a leader.
    func publication(_ picture: DecodedTables) -> ControllerChange? {
        if let old = picture.partitions, let map = Self.map(after: old, picture) {
            return ControllerChange(
                reason: .partitions(epoch: map.epoch, groupsCount: map.shardsCount),
                operations: [picture.writing(map.encoded(), to: RookeryPaths.partitions)])
        }
        guard let old = picture.accounts, let map = Self.map(after: old, picture) else {
            return nil
        }
        return ControllerChange(
            reason: .accounts(epoch: map.epoch, groupsCount: map.shardsCount),
            operations: [picture.writing(map.encoded(), to: RookeryPaths.accounts)])
    }

    /// Returns the map in which the successors that have had a leader own their partitions. Nil if
    /// that changes nothing, or if a parent would keep some of its partitions.
    static func map(after old: PartitionMap, _ picture: DecodedTables) -> PartitionMap? {
        let isAccounts = old.messageGroups.contains(where: GroupNumbers.storesAccounts)
        let begun = picture.groups.keys.filter { id in
            GroupNumbers.isSuccessor(id) && GroupNumbers.storesAccounts(id) == isAccounts
                && picture.facts.votersInForce[id] != nil
        }.compactMap(picture.share)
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
    func retirement(_ picture: DecodedTables) -> ControllerChange? {
        let serving = Set(
            [picture.partitions, picture.accounts].flatMap { $0?.messageGroups ?? [] })
        for id in picture.groups.keys where !serving.contains(id) {
            let map = GroupNumbers.storesAccounts(id) ? picture.accounts : picture.partitions
            guard let share = picture.share(of: id),
                let heirs = map?.successors(of: share)?.map(\.group),
                heirs.allSatisfy({ picture.groups[$0] != nil }),
                !picture.groups.values.contains(where: { $0.parent == id })
            else { continue }
            var operations = heirs.compactMap { picture.checking(RookeryPaths.group($0)) }
            if picture.format?.has(.successorsStoreRecoveries) != true,
                let recovery = Self.recovery(of: id, picture)
            {
                operations += heirs.filter {
                    Self.recovery(of: $0, picture)?.era ?? .first < recovery.era
                }.map { picture.writing(recovery.encoded(), to: RookeryPaths.recovery(of: $0)) }
            }
            operations += Self.deletions(of: RookeryPaths.group(id), picture)
            return ControllerChange(reason: .retirement(id), operations: operations)
        }
        return nil
    }

    private static func recovery(
        of group: ReplicaGroupID, _ picture: DecodedTables
    ) -> GroupRecovery? {
        guard let znode = picture.facts.znodes[RookeryPaths.recovery(of: group)] else { return nil }
        do throws(DecodeFailure) {
            return try GroupRecovery(decoding: znode.data)
        } catch {
            // No node acts on an undecodable recovery, and each node reports it, so it is ignored
            // here.
            return nil
        }
    }

    /// The operations that delete `root` and its descendants, children first.
    private static func deletions(of root: ZnodePath, _ picture: DecodedTables) -> [MultiOperation]
    {
        picture.facts.znodes.filter { $0.key == root || $0.key.isDescendant(of: root) }.reversed()
            .map { .delete(DeleteRequest(path: $0.key, version: $0.value.version)) }
    }
}
