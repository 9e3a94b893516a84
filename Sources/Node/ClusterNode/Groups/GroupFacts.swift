import Base
import Controller
import NodeReplicas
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
        /// Whether the cluster has more nodes than the setting `smallClusterNodesMaximum`.
        let isClusterLarge: Bool
        let roster: SortedMap<NodeID, NodeRecord>
        /// Whether an operator has drained this node, or removes it.
        let isDrained: Bool
        /// The groups as the configuration file plans them.
        let groupsInFile: [GroupPlan]
        /// Whether the node may vote and acknowledge: it has recovered its log, and no peer
        /// remembers a longer one.
        let takesPart: Bool
        let isStopping: Bool
        let isFenced: Bool
        /// False while the cluster's format is too old for this program to serve, or not read yet.
        let isFormatServed: Bool
        let space: SpaceLevel
        /// Whether an operation on the node's disk hangs.
        let isStalled: Bool
        /// Whether its disk is slow to read history. Nil until a read has been slow.
        let readVerdict: SlowVerdict?
        /// The time after which the oldest unfinished write has taken too long for this node to ask
        /// for leaderships.
        let diskIsSlowAfter: Instant?

        init(
            _ plan: NodePlan, tables: ClusterTables, storage: NodeStorage, takesPart: Bool,
            isStopping: Bool, isFenced: Bool
        ) {
            id = plan.node
            clusterNodes = tables.nodes
            isClusterLarge = clusterNodes.count > plan.settings.peering.smallClusterNodesMaximum
            (roster, isDrained) = (tables.roster, tables.isDrained(plan.node))
            groupsInFile = plan.groups
            self.takesPart = takesPart
            self.isStopping = isStopping
            self.isFenced = isFenced
            isFormatServed = tables.isFormatServed
            space = storage.level
            isStalled = storage.watch.hasStall
            readVerdict = storage.watch.slowReads?.verdict
            let slowWrite = plan.settings.replica.raft.diskStallTimeout / 4
            diskIsSlowAfter = storage.oldestWait.map { $0 + slowWrite }
        }

        /// Whether the node may lead groups other than `g0`. A fenced node may not, because it may
        /// have missed that an operator has recovered the group without it: see `LostMajority`.
        var mayLead: Bool { !isFenced && isFormatServed }
        /// Whether the node takes part, and is not stopping.
        var isRunning: Bool { takesPart && !isStopping }
    }

    let id: ReplicaGroupID
    let node: Node

    /// Nil if this node has no replica.
    let raft: RaftInstance?
    let isLeader: Bool
    /// Whether the replica leads, and has applied an entry of its own term.
    let isCaughtUpLeader: Bool
    /// The leader that the replica follows.
    let leader: NodeID?
    let applied: LogIndex
    /// Whether the group's last replica here was removed.
    let wasRemoved: Bool
    /// The node to which this node sends requests for the group, even if it has no replica itself.
    let routedLeader: NodeID?

    /// The voters and the leader that the group should have, according to the tables.
    let assignment: GroupAssignment?
    /// The voters that a leader of the group has written into the tables.
    let writtenVoters: [NodeID]?
    /// Whether the tree has `writtenVoters` now. A recovered tree may lack voters that this node
    /// has read before.
    let hasVotersZnode: Bool
    /// The group's latest recovery that the tables have; nil if it was never recovered.
    let recovery: GroupRecovery?
    /// Whether the tree has that recovery only for the group's parent.
    let isRecoveryInherited: Bool
    private let wantedVoters: WantedVoters
    /// The group's kind, planned voters and preferred leader. Nil if the cluster has no such group.
    let plan: GroupPlan?
    /// Whether the tree has the assignment's znode now. The znode can have been deleted.
    let isAssigned: Bool
    /// The rules in the replica's log.
    let rules: MachineRules?
    /// The group's partitions, as the replica's log has them. Nil for the coordination group.
    let share: GroupShare?
    /// The successors of a planned split; empty if none is planned.
    let plannedSuccessors: [GroupShare]
    /// Whether the group was split, and its successors no longer need it.
    let isRetired: Bool
    /// Whether this is one of the groups with which a cluster begins, and it has since been split.
    /// The configuration file may still name it, but it must not be created again.
    let isOutgrown: Bool

    init(
        of group: ReplicaGroupID, on node: Node, replicas: ReplicaSet, tables: ClusterTables,
        routedLeader: NodeID?
    ) {
        id = group
        self.node = node
        raft = replicas.raft(of: group)
        isLeader = replicas.isLeader(of: group)
        isCaughtUpLeader = replicas.isCaughtUpLeader(of: group)
        leader = replicas.leader(of: group)
        applied = replicas.applied(of: group)
        wasRemoved = replicas.wasRemoved(group)
        self.routedLeader = routedLeader
        assignment = tables.assignments[group]
        writtenVoters = tables.voters[group]
        hasVotersZnode = tables.version(of: ClusterTables.voters(of: group)) != nil
        recovery = tables.recoveries[group]
        isRecoveryInherited = tables.inheritedRecoveries.contains(group)
        plan = tables.plan(of: group)
        wantedVoters = WantedVoters(tables)
        isAssigned = tables.version(of: RookeryPaths.group(group)) != nil
        rules = replicas.loggedRules(of: group)
        let partitions = rules?.partitions(of: group)
        share =
            partitions.flatMap { $0.isEmpty ? nil : GroupShare(group, partitions: $0) }
            ?? replicas.firstShare(of: group)
        plannedSuccessors = assignment?.successors.compactMap(tables.share) ?? []
        isRetired = share.flatMap(tables.successors) != nil
        isOutgrown = tables.hasOutgrown(group)
    }

    init(of group: ReplicaGroupID, on instance: borrowing NodeInstance) {
        let node = Node(
            instance.plan, tables: instance.tables, storage: instance.storage,
            takesPart: instance.takesPart, isStopping: instance.stopping != nil,
            isFenced: instance.isFenced)
        self.init(
            of: group, on: node, replicas: instance.replicas, tables: instance.tables,
            routedLeader: instance.router.leader(of: group))
    }

    /// The number of voters that the group should have; nil if the cluster has no such group.
    ///
    /// It is computed on demand, because it reads the whole node list, and a node gathers the facts
    /// of each group without a leader many times a second.
    var wantedVotersCount: Int? {
        wantedVoters.count(of: id)
            ?? (node.groupsInFile.first { $0.id == id } ?? plan)?.voters.count
    }

    var preferredLeader: NodeID? { plan?.preferredLeader }
    var isCoordinationGroup: Bool { id == GroupNumbers.coordination }
}

extension ReplicaSet {
    /// The partitions of a group with which the cluster began; nil for other groups.
    fileprivate func firstShare(of group: ReplicaGroupID) -> GroupShare? {
        if group == GroupNumbers.membership { return GroupShare(group, partitions: .allPartitions) }
        guard GroupNumbers.shard(of: group) != nil,
            let partitions = loggedRules(of: GroupNumbers.coordination)?.partitions(of: group),
            !partitions.isEmpty
        else { return nil }
        return GroupShare(group, partitions: partitions)
    }
}
