import Base
import Controller
import Coordination
import ZooKeeperWire

/// The groups that a change of the tree may concern. A node reads and checks only those, so a
/// node that registers, or a leader that writes its voters, does not cost a read of all groups.
enum TableScope: Hashable, Sendable {
    case all
    /// Ascending; empty if only the tables of nodes have changed.
    case groups([ReplicaGroupID])

    /// Nil unless the cluster's tables or its registered nodes changed.
    init?(of effects: [CoordinationEffect]) {
        var groups: Set<ReplicaGroupID> = []
        var (hasChanged, concernsAll) = (false, false)
        for case .changed(let change) in effects {
            var path = change.path
            guard path == RookeryPaths.root || path.isDescendant(of: RookeryPaths.root) else {
                continue
            }
            hasChanged = true
            if path.isDescendant(of: RookeryPaths.groups) {
                while let parent = path.parent, parent != RookeryPaths.groups { path = parent }
                if let group = path.name.text.flatMap({ ReplicaGroupID(digits: $0) }) {
                    groups.insert(group)
                }
            } else if path == RookeryPaths.root || path.parent == RookeryPaths.root {
                // The maps, the format and the settings are among these.
                concernsAll = true
            }
        }
        guard hasChanged else { return nil }
        self = concernsAll ? .all : .groups(groups.sorted())
    }

    func select(_ groups: [ReplicaGroupID]) -> [ReplicaGroupID] {
        guard case .groups(let changed) = self else { return groups }
        return groups.filter(Set(changed).contains)
    }
}
