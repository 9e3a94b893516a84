public import Placement
public import Base
public import ZooKeeperWire

/// Identifies a change that the controller has proposed, so that `changeDidFinish` can refer to it.
public struct ControllerChangeID: Identifier {
    public static let symbol = "m"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// A change to the tree, as one atomic ZooKeeper multi. The multi checks the versions of the znodes
/// from which it was planned, so a change that was planned from outdated data is refused.
public struct ControllerChange: Hashable, Sendable {
    public enum Reason: Hashable, Sendable {
        /// Creates the tables that the tree lacks.
        case bootstrap(znodesCount: Int)
        /// The ring's next epoch. Forced arcs move because their owners have left, voluntary arcs
        /// for any other reason. The remaining arcs move in later epochs.
        case ring(RingEpoch, forcedArcsCount: Int, voluntaryArcsCount: Int, remainingArcsCount: Int)
        /// Another node replaces a voter that is absent.
        case replica(ReplicaGroupID, lost: NodeID, substitute: NodeID)
        /// The group gets another preferred leader.
        case leader(ReplicaGroupID, NodeID)
        /// The tree gets a cluster format that the nodes use already, for example after a recovery
        /// from an old replica.
        case format(ClusterFormat)
        /// The tree gets the cluster's id.
        case clusterID(ClusterID)
        /// The node's record in the node list is updated to match what the running node has
        /// registered.
        case record(NodeID)
        /// The removal of a node ends, because the node has no arcs and no replicas left.
        case gone(NodeID)
        case voterAdded(ReplicaGroupID, NodeID)
        case voterRemoved(ReplicaGroupID, NodeID)
        /// A replica moves off a running node, because the node is being removed, has too many
        /// replicas or a low disk, or because its zone or host has too many voters of the group.
        case move(ReplicaGroupID, from: NodeID, to: NodeID)
        /// A change of the voters cannot finish and is cancelled, so the group keeps its present
        /// voters.
        case wayBack(ReplicaGroupID, because: NodeID, Obstacle)
        /// An operator's choice of voters has expired, or the group no longer avoids the target of
        /// a failed move.
        case orderExpired(ReplicaGroupID)
        /// Each successor of a split message group has elected its first leader, so the partition
        /// map now gives the successors their partitions.
        case partitions(epoch: UInt64, groupsCount: Int)
        /// Like `partitions`, for the map of the membership groups.
        case accounts(epoch: UInt64, groupsCount: Int)
        /// The group has outgrown a limit.
        case split(ReplicaGroupID)
        /// The znode of a split group is deleted, because no successor needs that group any more.
        case retirement(ReplicaGroupID)
    }

    /// Why a node prevents a change of voters. The raw value follows the node's name in a log line.
    public enum Obstacle: String, Hashable, Sendable {
        case away = "is away"
        case leaving = "is being removed"
        case diskLow = "has too little space"
        case stalled = "receives nothing"
    }

    public let reason: Reason
    public let operations: [MultiOperation]

    public init(reason: Reason, operations: [MultiOperation]) {
        self.reason = reason
        self.operations = operations
    }
}

/// What the controller wants done.
public enum ControllerDirective: Hashable, Sendable {
    /// Propose the change to the coordination group, with the ZooKeeper identity that owns the
    /// tables. The caller reports the result with `changeDidFinish`.
    case commit(ControllerChangeID, ControllerChange)
    case observe(ControllerObservation)
}

extension SplitPlan {
    /// Creates the znodes that assign voters and a leader to the successors.
    public var creations: [MultiOperation] {
        successors.map { group, assignment in
            .create(
                CreateRequest(
                    path: RookeryPaths.group(group), data: assignment.encoded(), mode: .persistent))
        }
    }
}
