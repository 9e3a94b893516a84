import AdminWire
import Base
import Gateway
import NodeReplicas
import Placement
import Replication
import Settings

/// What a node reports about itself.
extension NodeStatus {
    init(_ readings: NodeReadings, plan: NodePlan) {
        let vitals = readings.vitals
        self.init(
            node: plan.node, pid: vitals.pid,
            url: plan.nodes.first { $0.id == plan.node }?.clientURL ?? "", state: readings.state,
            incarnation: readings.incarnation)
        isFencedAgain = state == .starting && readings.isFenced && readings.hasServed
        uptimeSeconds = (readings.moment.monotonic - vitals.startedAt).seconds
        cpuSeconds = vitals.cpu.seconds
        rssBytes = vitals.residentBytes
        connections = UInt64(readings.counters.connections)
        obstacles = readings.obstacles
        if readings.clusterID.needsFourthFormat { clusterID = readings.clusterID }
        dropped = readings.dropped.filter { $0.count > 0 }
        if let space = readings.space {
            disk = Disk(readings.spaceLevel)
            diskFreeBytes = UInt64(space.freeBytes)
        }
        longestTurnMicroseconds = UInt64(max(0, vitals.longestTurn.nanoseconds / 1_000))
        problems = readings.notices
    }
}

extension NodeStatus.State {
    /// Nobody can log in without a membership group. Any one group costs only what it stores.
    init(of node: borrowing NodeInstance) {
        guard node.stopping == nil else {
            self = .stopping
            return
        }
        guard node.isReady, node.acceptsClients, !node.replicas.hasStopped,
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
    /// Whether some membership group has a leader within reach, or the cluster has no accounts. An
    /// ended parent counts, or all nodes would leave their load balancer until a successor leads.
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
