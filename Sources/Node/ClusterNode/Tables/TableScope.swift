import Base
import Controller
import Coordination
import ZooKeeperWire

/// The replica groups, and the records in the node list, that a change of the tree may affect. A
/// node reads only those again. So it need not read all tables whenever a node registers as
/// running, or a leader reports its group's voters.
enum TableScope: Hashable, Sendable {
    case all
    /// Both lists are ascending, and may be empty.
    case only(groups: [ReplicaGroupID], records: [NodeID])

    /// Nil unless the cluster's tables or its registered nodes changed.
    init?(of effects: [CoordinationEffect]) {
        var groups: Set<ReplicaGroupID> = []
        var records: Set<NodeID> = []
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
            } else if path.parent == RookeryPaths.roster {
                if let node = path.name.text.flatMap({ NodeID(digits: $0) }) {
                    records.insert(node)
                }
            } else if path == RookeryPaths.root || path.parent == RookeryPaths.root {
                // The direct children of `/rookery` include the partition maps, the format and the
                // settings.
                concernsAll = true
            }
        }
        guard hasChanged else { return nil }
        self = concernsAll ? .all : .only(groups: groups.sorted(), records: records.sorted())
    }

    /// Those of `groups` that the change may affect.
    func select(_ groups: [ReplicaGroupID]) -> [ReplicaGroupID] {
        guard case .only(let changed, _) = self else { return groups }
        return groups.filter(Set(changed).contains)
    }
}
