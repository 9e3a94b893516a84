internal import Base
import Settings
internal import ZooKeeperWire

/// All znodes, linked to their parents, siblings and first children, and indexed by path. A znode's
/// index in `nodes` is called its slot. The tree only keeps its structure consistent, and
/// `CoordinationMachine` decides what may change.
///
/// `nodes` is copy-on-write in chunks. So taking a snapshot copies only a reference, and a later
/// change copies only the chunk that it modifies.
struct ZnodeTree: Sendable {
    static let root: UInt32 = 0

    private(set) var nodes = ChunkedArray<Znode>()
    private var vacantSlots: [UInt32] = []
    private var index = PathIndex()
    private(set) var count = 0
    /// The bytes of all paths and data.
    private(set) var contentBytes = 0
    /// `Znode.storedBytes` of all znodes.
    private(set) var storedBytes = 0
    private(set) var ephemeralsCount = 0
    /// The znodes that the cluster deletes by itself: containers, and znodes with a time to live.
    private(set) var reapable = SlotSet()
    /// The size and the quota of the subtree at each znode.
    private(set) var subtrees = SubtreeIndex()

    /// Creates the znodes that always exist.
    init() {
        let paths: [ZnodePath] = ["/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"]
        for path in paths {
            let parent = path.parent.flatMap { slot(at: $0) }
            let access =
                path == ReservedPaths.configuration
                ? ZnodeAccess([AccessEntry(permissions: .read, identity: .anyone)]) : .open
            let node = Znode(
                path: path, data: Bytes(), access: access, kind: .persistent, by: .zero,
                at: WallTime(milliseconds: 0))
            insert(node, under: parent ?? Znode.none)
        }
    }

    /// A tree without even a root, into which the znodes of a snapshot are inserted.
    static var empty: ZnodeTree {
        var tree = ZnodeTree()
        tree.nodes = ChunkedArray()
        tree.index = PathIndex()
        tree.subtrees = SubtreeIndex()
        tree.count = 0
        tree.contentBytes = 0
        tree.storedBytes = 0
        return tree
    }

    @inline(__always)
    subscript(slot: UInt32) -> Znode {
        _read { yield nodes[Int(slot)] }
        _modify { yield &nodes[Int(slot)] }
    }

    func slot(at path: ZnodePath) -> UInt32? { slot(at: path, hash: PathIndex.hash(path.bytes)) }

    func slot(at path: ZnodePath, hash: UInt64) -> UInt32? {
        index.slot(of: hash) { nodes[Int($0)].path.bytes.isSame(as: path.bytes) }
    }

    /// Returns the slots of the children in the order of their creation.
    func children(of slot: UInt32) -> [UInt32] {
        var children: [UInt32] = []
        children.reserveCapacity(Int(self[slot].childrenCount))
        let first = self[slot].firstChild
        var child = first
        while child != Znode.none {
            children.append(child)
            child = self[child].next
            if child == first { break }
        }
        return children
    }

    // MARK: Changing

    /// Adds a znode as the last child of `parent`. Of the parent's counters it changes only the
    /// number of children.
    @discardableResult
    mutating func insert(_ node: Znode, under parent: UInt32, hash: UInt64? = nil) -> UInt32 {
        let slot: UInt32
        if let vacant = vacantSlots.popLast() {
            slot = vacant
            self[slot] = node
        } else {
            slot = UInt32(nodes.count)
            nodes.append(node)
        }
        self[slot].parent = parent
        if parent != Znode.none { link(slot, before: self[parent].firstChild) }
        addToIndex(node, in: slot, hash: hash ?? PathIndex.hash(node.path.bytes))
        return slot
    }

    /// Removes a znode that has no children. Of the parent's counters it changes only the number of
    /// children.
    @discardableResult
    mutating func remove(_ slot: UInt32) -> Znode {
        let node = self[slot]
        invariant(node.childrenCount == 0, "\(node.path) removed with children")
        let first = self[node.parent].firstChild
        if node.next == slot {
            self[node.parent].firstChild = Znode.none
        } else {
            self[node.previous].next = node.next
            self[node.next].previous = node.previous
            if first == slot { self[node.parent].firstChild = node.next }
        }
        self[node.parent].childrenCount -= 1
        count -= 1
        contentBytes -= node.contentBytes
        storedBytes -= node.storedBytes
        if node.kind.session != nil { ephemeralsCount -= 1 }
        if node.kind.isReapable { reapable.remove(slot) }
        index.remove(slot, hash: PathIndex.hash(node.path.bytes))
        self[slot] = .vacant
        vacantSlots.append(slot)
        subtrees.remove(slot)
        recordQuota(nil, storedAt: node.path)
        return node
    }

    /// Undoes the last `remove` and restores the znode's position among its siblings.
    mutating func restore(_ node: Znode, in slot: UInt32, wasFirst: Bool) {
        let vacant = vacantSlots.popLast()
        invariant(vacant == slot, "\(node.path) restored out of order")
        self[slot] = node
        let parent = node.parent
        if node.next == slot {
            self[slot].next = Znode.none
            link(slot, before: Znode.none)
        } else {
            link(slot, before: node.next)
        }
        if wasFirst { self[parent].firstChild = slot }
        addToIndex(node, in: slot, hash: PathIndex.hash(node.path.bytes))
    }

    mutating func setData(_ data: Bytes?, in slot: UInt32) {
        let growth = (data?.count ?? 0) - (self[slot].data?.count ?? 0)
        contentBytes += growth
        storedBytes += growth
        self[slot].data = data
        if growth != 0 { subtrees.grow(slot, count: 0, bytes: growth) }
        if isPlanted(.subtreeSizeIgnoresWrites) { subtrees.grow(slot, count: 0, bytes: -growth) }
        recordQuota(SubtreeQuota(data), storedAt: self[slot].path)
    }

    mutating func setAccess(_ access: ZnodeAccess, in slot: UInt32) {
        storedBytes += access.storedBytes - self[slot].access.storedBytes
        self[slot].access = access
    }

    private mutating func addToIndex(_ node: Znode, in slot: UInt32, hash: UInt64) {
        index.insert(slot, hash: hash)
        count += 1
        contentBytes += node.contentBytes
        storedBytes += node.storedBytes
        if node.kind.session != nil { ephemeralsCount += 1 }
        if node.kind.isReapable { reapable.insert(slot) }
        let parent = self[slot].parent
        subtrees.insert(slot, at: node.path, under: parent, bytes: node.data?.count ?? 0)
        recordQuota(SubtreeQuota(node.data), storedAt: node.path)
    }

    /// As in ZooKeeper, a subtree's quota is the data of a znode below `/zookeeper/quota`. If
    /// `path` is such a znode, this updates the quota in `subtrees`.
    private mutating func recordQuota(
        _ quota: @autoclosure () -> SubtreeQuota?, storedAt path: ZnodePath
    ) {
        guard let subject = SubtreeQuota.subject(of: path, named: SubtreeQuota.limitsName) else {
            return
        }
        subtrees.set(quota(), at: subject, slot: slot(at: subject))
    }

    /// Links the slot into the circular list of siblings, before `other`. Before the first child
    /// means after the last one. With `none`, the slot becomes the only child.
    private mutating func link(_ slot: UInt32, before other: UInt32) {
        let parent = self[slot].parent
        if other == Znode.none {
            self[slot].next = slot
            self[slot].previous = slot
            self[parent].firstChild = slot
        } else {
            let previous = self[other].previous
            self[slot].previous = previous
            self[slot].next = other
            self[previous].next = slot
            self[other].previous = slot
        }
        self[parent].childrenCount += 1
    }
}
