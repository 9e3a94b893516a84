internal import Base
public import ZooKeeperWire

// Quotas of subtrees, which ZooKeeper's `setquota` writes and `listquota` reads. A `slot` is a
// znode's index in `tree`.
extension CoordinationMachine {
    /// Returns `path` or its nearest ancestor whose subtree is above a soft limit.
    public func subtreeAboveSoftQuota(around path: ZnodePath) -> ZnodePath? {
        guard tree.subtrees.hasQuotas, let slot = tree.slot(at: path) else { return nil }
        return tree.subtrees.nearest(from: slot) { quota, size in
            size.count > quota.soft.count || size.bytes > quota.soft.bytes
        }.map { tree[$0].path }
    }

    /// Refuses growth at `slot` beyond a hard limit there or above. A subtree can always shrink.
    func requireQuota(
        for growth: SubtreeSize, at slot: UInt32, _ context: WriteContext
    ) throws(ZooKeeperError) {
        guard context.obeysQuotas, tree.subtrees.hasQuotas else { return }
        let full = tree.subtrees.nearest(from: slot) { quota, size in
            if growth.count > 0, size.count + growth.count > quota.hard.count { return true }
            return growth.bytes > 0 && size.bytes + growth.bytes > quota.hard.bytes
        }
        guard full == nil else { throw .quotaExceeded }
    }

    /// The data and the stat that a read returns. Each quota has a znode named `zookeeper_stats`. A
    /// read of that znode returns the present size of the limited subtree in place of the stored
    /// data.
    func shown(_ slot: UInt32) -> (data: Bytes?, stat: ZnodeStat) {
        var stat = tree[slot].stat
        guard
            let path = SubtreeQuota.subject(
                of: tree[slot].path, named: SubtreeQuota.statisticsName),
            tree.subtrees.hasQuota(at: path)
        else { return (tree[slot].data, stat) }
        let size = tree.slot(at: path).map { tree.subtrees.size(of: $0) }
        let text = (size ?? SubtreeSize(count: 0, bytes: 0)).text
        stat.dataLength = Int32(text.count)
        return (text, stat)
    }
}
