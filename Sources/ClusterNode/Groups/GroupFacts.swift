import Base
import Placement
import Raft
import Replication
import Settings

/// What this node knows about one group. Decisions about the group read nothing else of the node.
///
/// It shares memory with the replica. Make it for one call and do not keep it, or the replica's
/// next change copies that memory.
struct GroupFacts: Sendable {
    /// The node that decides, and its cluster.
    struct Node: Sendable {
        let id: NodeID
        let clusterNodes: [NodeDescription]
        let clusterGroups: [GroupPlan]
        let coordinationGroup: ReplicaGroupID?
        let isReady: Bool
        let isStopping: Bool
        let isFenced: Bool
        let space: SpaceLevel
        /// Whether any work hangs on its disk.
        let isStalled: Bool
        /// The format that the log writes.
        let format: ClusterFormat
        /// After this moment the oldest unfinished write has taken longer than a leader's should.
        let diskIsSlowAfter: Instant?

        init(
            _ plan: NodePlan, storage: NodeStorage, isReady: Bool, isStopping: Bool, isFenced: Bool
        ) {
            id = plan.node
            clusterNodes = plan.nodes
            clusterGroups = plan.groups
            coordinationGroup = plan.coordinationGroup?.id
            self.isReady = isReady
            self.isStopping = isStopping
            self.isFenced = isFenced
            space = storage.level
            isStalled = storage.watch.hasStall
            format = storage.format
            let slowWrite = plan.settings.replica.raft.diskStallTimeout / 4
            diskIsSlowAfter = storage.oldestWait.map { $0 + slowWrite }
        }

        /// Whether the node takes part and does not stop.
        var isRunning: Bool { isReady && !isStopping }
    }

    let id: ReplicaGroupID
    let node: Node

    /// Nil if this node has no replica.
    let raft: RaftInstance?
    let isLeader: Bool
    /// The leader that the replica follows.
    let leader: NodeID?
    let applied: LogIndex
    /// Whether the group's last replica here was removed.
    let wasRemoved: Bool
    /// The node to which this node sends its requests, also without a replica.
    let routedLeader: NodeID?

    let assignment: GroupAssignment?
    /// The voters that a leader of the group has written into the tables.
    let writtenVoters: [NodeID]?
    let recovery: GroupRecovery?
    let preferredLeader: NodeID?

    init(
        of group: ReplicaGroupID, on node: Node, replicas: ReplicaSet, tables: ClusterTables,
        routedLeader: NodeID?
    ) {
        id = group
        self.node = node
        raft = replicas.raft(of: group)
        isLeader = replicas.isLeader(of: group)
        leader = replicas.leader(of: group)
        applied = replicas.applied(of: group)
        wasRemoved = replicas.wasRemoved(group)
        self.routedLeader = routedLeader
        assignment = tables.assignments[group]
        writtenVoters = tables.voters[group]
        recovery = tables.recoveries[group]
        preferredLeader = tables.preferredLeader(of: group, among: node.clusterGroups)
    }

    /// Nil if the cluster has no such group.
    var plan: GroupPlan? { node.clusterGroups.first { $0.id == id } }
    var isCoordinationGroup: Bool { id == node.coordinationGroup }
}
