public import Base
public import ZooKeeperWire

extension CoordinationMachine {
    /// A tree with these persistent znodes, as if the first entry of its log had created them.
    ///
    /// - Precondition: each znode is new, and comes after its parent.
    public init(group: ReplicaGroupID, znodes: [(path: ZnodePath, data: Bytes)]) {
        self.init(group: group)
        applied = AppliedPosition(index: LogIndex(1), time: applied.time)
        for (path, data) in znodes {
            guard let parent = tree.slot(at: path.parent ?? .root), tree.slot(at: path) == nil
            else { unreachable("\(path) exists, or its parent does not") }
            let node = Znode(
                path: path, data: data, access: .open, kind: .persistent, by: zxid,
                at: applied.time)
            _ = tree.insert(node, under: parent)
            tree[parent].childrenCreated += 1
            tree[parent].childrenChangedBy = zxid
        }
    }
}
