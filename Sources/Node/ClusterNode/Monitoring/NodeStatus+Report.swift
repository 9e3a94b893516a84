import AdminWire
import Base
import Gateway
import Hooks
import LogStorage
import Monitoring
import NodeReplicas
import Placement
import Replication
import Settings

/// What a node reports about itself.
extension NodeStatus {
    init(of node: borrowing NodeInstance, at moment: Moment) {
        let (plan, vitals) = (node.plan, node.vitals)
        self.init(
            node: plan.node, pid: vitals.pid,
            url: plan.nodes.first { $0.id == plan.node }?.clientURL ?? "", state: node.state,
            incarnation: node.storage.incarnation)
        if state == .starting, node.isFenced { isFencedAgain = node.hasServed }
        uptimeSeconds = (moment.monotonic - vitals.startedAt).seconds
        cpuSeconds = vitals.cpu.seconds
        rssBytes = vitals.residentBytes
        connections = UInt64(node.gateway.read { $0.counters.connections })
        obstacles = Self.obstacles(on: node)
        isEmpty = node.isEmpty
        if node.peers.clusterID.mustBeStored { clusterID = node.peers.clusterID }
        dropped = node.peers.droppedCounts.filter { $0.count > 0 }
        if let space = node.storage.space {
            disk = Disk(node.storage.level)
            diskFreeBytes = UInt64(space.freeBytes)
        }
        longestTurnMicroseconds = UInt64(max(0, vitals.longestTurn.nanoseconds / 1_000))
        problems =
            [node.upgradeAdvice].compactMap(\.self) + node.tables.problems(with: plan.settings)
            + node.hooks.problems
    }

    /// Sentences that say why the node does not take part in its groups, or not in all of them,
    /// until an operator acts. Most come from `RollbackGuard`, which stops a node whose disk does
    /// not fit its cluster.
    private static func obstacles(on node: borrowing NodeInstance) -> [String] {
        var obstacles: [String] = []
        if node.rollback.phase == .standingAside {
            obstacles.append(
                "takes no part, since the others have gone on with an older copy of a disk, or are"
                    + " another cluster. It may have the only copy of the newest messages: to give"
                    + " these up and follow the others, move its data directory away")
        }
        if let heldLog = node.rollback.waiting {
            obstacles.append(
                "\(heldLog.verdict.explanation) (it waits for \(Diagnosis.names(heldLog.groups)))")
        }
        if node.replicas.hasStopped {
            obstacles.append("a replica has stopped: see the errors in the node's log")
        }
        return obstacles
    }
}

extension NodeStatus.State {
    /// A node is ready only if it reaches a membership group, because nobody can log in without
    /// one. Any other unreachable group affects only the data that it stores.
    init(of node: borrowing NodeInstance) {
        guard node.stopping == nil else {
            self = .stopping
            return
        }
        guard node.takesPart, node.acceptsClients, !node.replicas.hasStopped,
            node.replicas.reachesAccounts(in: node.tables, from: node.plan, node.router, node.peers)
        else {
            self = .starting
            return
        }
        self = .ready
    }
}

extension NodeStatus.Disk {
    init(_ level: SpaceLevel) {
        switch level {
        case .ample: self = .ample
        case .low: self = .low
        case .full: self = .full
        }
    }
}

extension ReplicaSet {
    /// Whether some membership group has a leader within reach, or the cluster has no membership
    /// group at all. A group that has just been split counts too. Otherwise no node would be ready
    /// until a successor has a leader, and a load balancer would take them all out of service.
    func reachesAccounts(
        in tables: ClusterTables, from plan: NodePlan, _ router: RequestRouter<RequestPurpose>,
        _ peers: PeerLinks
    ) -> Bool {
        func reaches(_ group: ReplicaGroupID) -> Bool {
            reachesLeader(of: group, from: plan.node, router, peers)
        }
        return plan.membershipGroup == nil
            || tables.accounts.membershipGroups.contains(where: reaches)
            || tables.groups.contains { $0.kind == .membership && reaches($0.id) }
    }
}
