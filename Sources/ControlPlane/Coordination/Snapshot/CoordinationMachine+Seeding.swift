public import Base
public import ZooKeeperWire

// Makes the tree with which a restored cluster begins. A `slot` is a znode's index in `tree`.
extension CoordinationMachine {
    /// Turns this tree into the first state of a new cluster, as if the entry at `index` had done
    /// so. What belongs to the old nodes and their clients goes: the sessions, the ephemeral
    /// znodes, `/rookery`, and the servers in `/zookeeper/config`. The other znodes keep their
    /// data, ACLs, versions and counters of sequential names.
    ///
    /// - Parameter tables: the new cluster's znodes, from `/rookery` down, each after its parent.
    /// - Precondition: `index` is above the index of the tree's last command.
    public mutating func beginCluster(at index: LogIndex, tables: [(path: ZnodePath, data: Bytes)])
    {
        // The time stays, because the next jump of the zxids counts from it.
        applied = AppliedPosition(index: index, time: applied.time)
        // The new cluster's terms begin anew. With the old term, no leader could expire a session.
        expiryTerm = Term.zero
        sessions = SessionTable()
        closing = []
        removeZnodesOfOldCluster()
        for (path, data) in tables {
            guard let parent = tree.slot(at: path.parent ?? .root), tree.slot(at: path) == nil
            else { unreachable("\(path) exists, or its parent does not") }
            let node = Znode(
                path: path, data: data, access: .open, kind: .persistent, by: zxid,
                at: WallTime(milliseconds: 0))
            _ = tree.insert(node, under: parent)
            tree[parent].childrenCreated &+= 1
            tree[parent].childrenChangedBy = node.createdBy
        }
    }

    private mutating func removeZnodesOfOldCluster() {
        let change: Zxid = zxid
        var slots: [UInt32] = [ZnodeTree.root]
        var next: Int = 0
        while next < slots.count {
            slots += tree.children(of: slots[next])
            next += 1
        }
        // In reverse, children come before their parents.
        for slot in slots.reversed() {
            let node: Znode = tree[slot]
            if node.kind.session != nil || ReservedPaths.isReservedForCluster(node.path) {
                tree.remove(slot)
                tree[node.parent].childrenChangedBy = change
            } else if node.path == ReservedPaths.configuration, node.data?.isEmpty == false {
                tree.setData(Bytes(), in: slot)
                tree[slot].version = Znode.version(after: node.version)
                tree[slot].setBy = change
            }
        }
    }
}
