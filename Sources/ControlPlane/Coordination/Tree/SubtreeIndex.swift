internal import ZooKeeperWire

/// The size and the quota of the subtree at each znode. Both follow from the znodes, so snapshots
/// omit them. A change costs one step for each ancestor. A `slot` is a znode's index in the tree.
struct SubtreeIndex: Sendable {
    private struct Entry: Sendable {
        var size = SubtreeSize(count: 0, bytes: 0)
        let parent: UInt32
    }

    private var entries: [Entry] = []
    /// All quotas, whether or not their znodes exist. It is never iterated, so its order does not
    /// matter.
    private var quotasByPath: [ZnodePath: SubtreeQuota] = [:]
    private var quotasBySlot: [UInt32: SubtreeQuota] = [:]

    var hasQuotas: Bool { !quotasBySlot.isEmpty }

    func hasQuota(at path: ZnodePath) -> Bool { quotasByPath[path] != nil }

    func size(of slot: UInt32) -> SubtreeSize { entries[Int(slot)].size }

    /// Returns `slot` or its nearest ancestor that has a quota for which `isExceeded` is true.
    func nearest(
        from slot: UInt32, where isExceeded: (SubtreeQuota, SubtreeSize) -> Bool
    ) -> UInt32? {
        var slot = slot
        while slot != Znode.none {
            if let quota = quotasBySlot[slot], isExceeded(quota, size(of: slot)) { return slot }
            slot = entries[Int(slot)].parent
        }
        return nil
    }

    mutating func insert(_ slot: UInt32, at path: ZnodePath, under parent: UInt32, bytes: Int) {
        if Int(slot) == entries.count {
            entries.append(Entry(parent: parent))
        } else {
            entries[Int(slot)] = Entry(parent: parent)
        }
        grow(slot, count: 1, bytes: bytes)
        if let quota = quotasByPath[path] { quotasBySlot[slot] = quota }
    }

    /// - Precondition: the znode has no children.
    mutating func remove(_ slot: UInt32) {
        grow(slot, count: -1, bytes: -size(of: slot).bytes)
        if hasQuotas { quotasBySlot[slot] = nil }
    }

    mutating func grow(_ slot: UInt32, count: Int, bytes: Int) {
        var slot = slot
        while slot != Znode.none {
            entries[Int(slot)].size.count += count
            entries[Int(slot)].size.bytes += bytes
            slot = entries[Int(slot)].parent
        }
    }

    /// - Parameter slot: the slot of the znode at `path`, if that znode exists.
    mutating func set(_ quota: SubtreeQuota?, at path: ZnodePath, slot: UInt32?) {
        quotasByPath[path] = quota
        if let slot { quotasBySlot[slot] = quota }
    }
}
