import Coordination
import Base
import ZooKeeperWire

/// The watches of this node's connections, by path.
///
/// A `slot` is a connection's index in `ConnectionTable`. A path may be watched whether or not a
/// znode exists there. The dictionary is only for lookups; lists are sorted.
struct WatchTable: Sendable {
    private struct Watchers: Sendable {
        var data = SlotList()
        var child = SlotList()
        var persistent = SlotList()
        var recursive = SlotList()

        var isEmpty: Bool {
            data.isEmpty && child.isEmpty && persistent.isEmpty && recursive.isEmpty
        }

        subscript(kind: WatchKinds) -> SlotList {
            get {
                switch kind {
                case .data: data
                case .child: child
                case .persistent: persistent
                default: recursive
                }
            }
            set {
                switch kind {
                case .data: data = newValue
                case .child: child = newValue
                case .persistent: persistent = newValue
                default: recursive = newValue
                }
            }
        }
    }

    private var watchers: [ZnodePath: Watchers] = [:]
    /// The number of paths with a recursive watch. While it is 0, ancestors need not be searched.
    private var recursiveCount = 0
    /// The number of watches of all connections. Each kind counts separately.
    private(set) var count = 0

    var pathsCount: Int { watchers.count }
    var isEmpty: Bool { watchers.isEmpty }

    /// - Precondition: the connection has no such watch there.
    mutating func insert(_ kind: WatchKinds, at path: ZnodePath, for slot: Int32) {
        let wasRecursive = kind == .recursive && watchers[path]?.recursive.isEmpty == false
        switch kind {
        case .data: watchers[path, default: Watchers()].data.insert(slot)
        case .child: watchers[path, default: Watchers()].child.insert(slot)
        case .persistent: watchers[path, default: Watchers()].persistent.insert(slot)
        default: watchers[path, default: Watchers()].recursive.insert(slot)
        }
        count += 1
        if kind == .recursive, !wasRecursive { recursiveCount += 1 }
    }

    /// - Precondition: the connection has such a watch there.
    mutating func remove(_ kind: WatchKinds, at path: ZnodePath, for slot: Int32) {
        guard var found = watchers.removeValue(forKey: path) else { return }
        found[kind].remove(slot)
        count -= 1
        if kind == .recursive, found.recursive.isEmpty { recursiveCount -= 1 }
        if !found.isEmpty { watchers[path] = found }
    }

    /// The watchers that a change notifies.
    struct Fired {
        /// Watchers of the znode itself.
        var node = SlotList()
        /// One-shot watches on the znode, which are removed now.
        var consumedData = SlotList()
        var consumedChild = SlotList()
        /// Watchers of the parent's children.
        var parent = SlotList()
        /// One-shot watches on the parent's children, which are removed now.
        var consumedParent = SlotList()
    }

    /// Removes the one-shot watches that a change fires, and returns who must be notified.
    mutating func fire(_ kind: ZnodeChange.Kind, at path: ZnodePath, parent: ZnodePath?) -> Fired {
        var fired = Fired()
        fireNode(kind, at: path, into: &fired)
        if recursiveCount > 0 {
            var above: ZnodePath? = path
            while let ancestor = above {
                if let found = watchers[ancestor] { fired.node.formUnion(found.recursive) }
                above = ancestor.parent
            }
        }
        if kind != .dataChanged, let parent { fireParent(parent, into: &fired) }
        return fired
    }

    private mutating func fireNode(
        _ kind: ZnodeChange.Kind, at path: ZnodePath, into fired: inout Fired
    ) {
        guard var found = watchers.removeValue(forKey: path) else { return }
        fired.consumedData = found.data.take()
        if kind == .deleted { fired.consumedChild = found.child.take() }
        fired.node = fired.consumedData
        fired.node.formUnion(fired.consumedChild)
        fired.node.formUnion(found.persistent)
        count -= fired.consumedData.slots.count + fired.consumedChild.slots.count
        if !found.isEmpty { watchers[path] = found }
    }

    private mutating func fireParent(_ parent: ZnodePath, into fired: inout Fired) {
        guard var found = watchers.removeValue(forKey: parent) else { return }
        fired.consumedParent = found.child.take()
        fired.parent = fired.consumedParent
        fired.parent.formUnion(found.persistent)
        count -= fired.consumedParent.slots.count
        if !found.isEmpty { watchers[parent] = found }
    }

    /// All watched paths with their watchers, sorted by path: for the four-letter word `wchp`.
    var listed: [(path: ZnodePath, slots: [Int32])] {
        watchers.keys.sorted().map { path in
            var slots = SlotList()
            if let found = watchers[path] {
                for kind in WatchKinds.all { slots.formUnion(found[kind]) }
            }
            return (path, slots.slots)
        }
    }
}
