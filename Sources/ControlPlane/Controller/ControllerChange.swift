public import Placement
public import Base
public import ZooKeeperWire

/// Names one change that the controller wants, for as long as it leads.
public struct ControllerChangeID: Identifier {
    public static let symbol = "m"
    public let rawValue: UInt64
    public init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// One multi: all of it happens or nothing. What it was planned from is checked by versions, so
/// that a change planned from old news is refused.
public struct ControllerChange: Hashable, Sendable {
    public enum Reason: Hashable, Sendable {
        case bootstrap(znodesCount: Int)
        case ring(RingEpoch, forcedArcsCount: Int, voluntaryArcsCount: Int, remainingArcsCount: Int)
        case replica(ReplicaGroupID, lost: NodeID, substitute: NodeID)
        case leader(ReplicaGroupID, NodeID)
        /// All configured nodes read it, and the cluster has never written a newer one.
        case format(ClusterFormat)
        /// The tree gets the cluster's id.
        case clusterID(ClusterID)
        /// The node's record follows its registration.
        case record(NodeID)
        /// The node was leaving, and has nothing left.
        case gone(NodeID)
        case voterAdded(ReplicaGroupID, NodeID)
        case voterRemoved(ReplicaGroupID, NodeID)
        /// A replica of a living node moves: the node leaves, or has too many, or its disk is low,
        /// or its zone or host has too many voters of the group.
        case move(ReplicaGroupID, from: NodeID, to: NodeID)
        /// A change of the voters cannot end, so the group keeps those that it has.
        case wayBack(ReplicaGroupID, because: NodeID, Obstacle)
        /// The voters that an operator chose have stayed for their time, or the target of a failed
        /// move has been avoided for its time.
        case orderExpired(ReplicaGroupID)
        /// Successors have leaders, and get their partitions.
        case partitions(epoch: UInt64, groupsCount: Int)
        /// The same for membership groups.
        case accounts(epoch: UInt64, groupsCount: Int)
        /// The group has outgrown a limit.
        case split(ReplicaGroupID)
        /// No successor needs this parent any more.
        case retirement(ReplicaGroupID)
    }

    /// What is wrong with a node that a change of voters needs, as the end of a sentence.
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
    /// Proposed to the coordination group, under the cluster's own identity; answered by
    /// `changeDidFinish`.
    case commit(ControllerChangeID, ControllerChange)
    case observe(ControllerObservation)
}

extension SplitPlan {
    /// Creates the assignments of the successors.
    public var creations: [MultiOperation] {
        successors.map { group, assignment in
            .create(
                CreateRequest(
                    path: RookeryPaths.group(group), data: assignment.encoded(), mode: .persistent))
        }
    }
}
