public import Base
import Controller
import Coordination
import CoordinationService
public import Placement
import Replication
import Settings
import ZooKeeperWire

/// Every node follows the cluster's tables, whichever node leads.
extension NodeInstance {
    /// Something at or below `/rookery` has changed in this node's replica of the tree, or the
    /// replica is new.
    mutating func tablesDidChange(at moment: Moment) {
        guard let machine = replicas.coordination?.machine else { return }
        for change in tables.read(machine, groups: plan.groups.map(\.id)) {
            switch change {
            case .ring:
                follow(tables.ring, at: moment)
                observations.append(
                    .ringFollowed(ring.epoch, arcsHere: ring.shares[plan.node] ?? 0))
            case .format: follow(tables.format, at: moment)
            case .settings: followSettings(at: moment)
            case .shards(let count): refuse(shardsCount: count)
            case .undecodable(let path, let failure):
                observations.append(.tableUndecodable(path, failure))
            }
        }
        followRecoveries(at: moment)
        bootstrapGroups(at: moment)
        showTreeToController(at: moment)
    }

    /// Compares the configuration with the number of message groups in the log.
    mutating func checkShardsCount() {
        let count = replicas.coordination?.latestRules?.shardsCount ?? 0
        if count > 0, count != plan.partitions.shardsCount { refuse(shardsCount: Int(count)) }
    }

    /// The configuration names another number of message groups than the cluster has. Following
    /// either would lose chats, so the node ends.
    mutating func refuse(shardsCount: Int) {
        if isPlanted(.shardsTakenFromFile) { return }
        failure =
            "shards is \(plan.partitions.shardsCount) in the configuration, but this cluster has"
            + " \(shardsCount), which cannot change: set shards to \(shardsCount)"
    }

    /// The assigned voters and leader of the group, as this node read them last.
    public func assignment(of group: ReplicaGroupID) -> GroupAssignment? {
        tables.assignments[group]
    }

    /// The node that should lead the group.
    public func preferredLeader(of group: ReplicaGroupID) -> NodeID? {
        tables.assignments[group]?.preferredLeader
            ?? plan.groups.first { $0.id == group }?.preferredLeader
    }
}

extension CoordinationEffect {
    /// Whether the cluster's tables or its registered nodes changed.
    var changesTables: Bool {
        guard case .changed(let change) = self else { return false }
        return change.path == RookeryPaths.root || change.path.isDescendant(of: RookeryPaths.root)
    }
}
