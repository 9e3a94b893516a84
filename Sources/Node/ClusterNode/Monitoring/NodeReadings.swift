import AdminWire
import Base
import ClusterRequests
import Gateway
import HistoryStorage
import Hooks
import LogStorage
import NodeReplicas
internal import NodeRoster
import Placement
import Replication
import Settings

/// The state and the counters of a node's components at one moment. The status, the samples, the
/// symptoms and the metrics are made from them.
struct NodeReadings: Sendable {
    let moment: Moment
    let state: NodeStatus.State
    let isFenced: Bool
    let hasServed: Bool
    let rollbackPhase: RollbackGuard.Phase
    /// Why the node keeps a log that it does not use, and the groups that may need it.
    let heldLog: (verdict: RollbackVerdict, groups: [ReplicaGroupID])?
    let clusterID: ClusterID
    let secondCluster: RollbackVerdict?
    let hasStoppedReplica: Bool
    /// What operators should know although the node works, as sentences.
    let notices: [String]
    let hooks: HookDispatcher
    let noticeFailures: SortedMap<String, HookFailure>
    let pushServices: [PushServiceState]
    let mailProblem: String?
    let bucket: BucketReadings
    let checks: CheckStatistics
    let counters: GatewayCounters
    let traffic: GatewayTraffic
    let requestsWaiting: Int
    let dropped: [DroppedCount]
    /// How far the time that all nodes agree on is ahead of this node's clock.
    let clockOffsetMilliseconds: Int64
    let incarnation: Incarnation
    let segmentsCount: Int
    /// Nil until the shell has measured it.
    let space: DiskSpace?
    /// What the log, snapshots, runs and attachments take.
    let filesBytes: Int
    let spaceLevel: SpaceLevel
    let refusesUploads: Bool
    let vitals: NodeVitals
    /// When the cluster's last backup was completed; nil if none was.
    let lastBackup: WallTime?
    /// When the cluster began. Nil while the tables may be outdated, and so may lack a backup.
    let began: WallTime?
    /// The free inodes, if they are too few.
    let scarceInodes: Int?
    let stalls: [DiskStall]
    let slowReads: SlowReads?
    let delays: DelayWatch
    let roundTrips: [(node: NodeID, time: Duration)]
    let shortfalls: [HistoryShortfall]
    let keptHistory: [HistoryFile]
    /// The nodes that are not gone.
    let nodes: [NodeID]
    /// This node's state in the roster.
    let rosterState: NodeRecord.State
    /// The groups that should serve; nil until the tables say it.
    let planned: [PlannedGroup]?
    let changes: [RunningChange]
    /// Symptoms of groups that are large or badly placed, of slow links, and of other clusters.
    let findings: [Symptom]

    init(of node: borrowing NodeInstance, at moment: Moment) {
        self.moment = moment
        (state, isFenced, vitals) = (node.state, node.isFenced, node.vitals)
        hasServed = node.hasServed
        (rollbackPhase, hasStoppedReplica) = (node.rollback.phase, node.replicas.hasStopped)
        notices =
            [node.upgradeAdvice].compactMap(\.self) + node.tables.problems(with: node.plan.settings)
            + node.hooks.problems
        hooks = node.hooks
        noticeFailures = node.gateway.read { $0.noticeFailures }
        pushServices = node.hooks.services(at: moment.monotonic)
        mailProblem = node.gateway.read { $0.mailProblem(at: moment.monotonic) }
        bucket = BucketReadings(of: node)
        checks = node.gateway.read { $0.checkStatistics }
        counters = node.gateway.read { $0.counters }
        traffic = node.gateway.read { $0.traffic }
        (requestsWaiting, dropped) = (node.router.waitingCount, node.peers.droppedCounts)
        clockOffsetMilliseconds = node.peers.agreedOffset(at: moment)
        (incarnation, segmentsCount) = (node.storage.incarnation, node.storage.segmentsCount)
        (space, spaceLevel) = (node.storage.space, node.storage.level)
        refusesUploads = node.refusesUploadsForLowDisk
        filesBytes = node.storage.log.fileBytes + node.replicas.storedBytes(with: node.history)
        (scarceInodes, stalls) = (node.storage.scarceInodes, node.storage.watch.stalls)
        slowReads = node.storage.watch.slowReads
        (lastBackup, shortfalls) = (node.tables.lastBackup, node.history.shortfalls)
        keptHistory = node.history.keptHistory(at: moment.monotonic)
        began = node.isCurrent ? node.tables.began : nil
        (nodes, planned) = (node.tables.nodes.map(\.id), node.tables.plannedGroups)
        (heldLog, clusterID) = (node.rollback.waiting, node.peers.clusterID)
        secondCluster = node.rollback.secondCluster
        changes = RunningChange.all(on: node)
        (delays, roundTrips) = (node.peers.delays, node.peers.roundTrips)
        findings =
            Symptom.largeGroups(on: node) + PlacementReview(on: node).symptoms
            + node.peers.delays.linkSymptoms(places: node.tables.nodes)
            + node.roster.read { $0.otherClusters.recent(at: moment.monotonic) }.map {
                sighting -> Symptom in
                var symptom = Symptom(.otherCluster, detail: "\(sighting)")
                symptom.isCritical = sighting.claim != nil
                return symptom
            }
        rosterState = node.tables.roster[node.plan.node]?.state ?? .active
    }

    /// Why the node takes no part, or not in all groups, until an operator acts.
    var obstacles: [String] {
        var obstacles: [String] = []
        if let secondCluster {
            obstacles.append(
                RosterObservation.adviceForSecondCluster(
                    life: secondCluster.number, caller: secondCluster.witness))
        } else if rollbackPhase == .standingAside {
            obstacles.append(
                "takes no part, since the others have gone on with an older copy of a disk, or are"
                    + " another cluster. It may have the only copy of the newest messages: to give"
                    + " these up and follow the others, move its data directory away")
        }
        if let heldLog {
            obstacles.append(
                "\(heldLog.verdict.explanation) (it waits for \(Diagnosis.names(heldLog.groups)))")
        }
        if hasStoppedReplica {
            obstacles.append("a replica has stopped: see the errors in the node's log")
        }
        return obstacles
    }

    /// Counted since the start. Two of them give the rates between.
    var totals: Figures {
        let refusals = traffic.refusals
        var totals = Figures()
        totals.count(sends: traffic.sends)
        totals[.requests] = Double(counters.requests + counters.frames)
        totals[.refused] = refusals.reduce(0) { $0 + Double($1.count) }
        totals[.failed] = refusals.reduce(0) { $0 + ($1.isFailure ? Double($1.count) : 0) }
        totals[.pushes] = Double(counters.delivered)
        totals[.reconnects] = Double(traffic.reconnects)
        totals[.cpuSeconds] = vitals.cpu.seconds
        totals[.syncs] = Double(vitals.syncs.count)
        totals[.syncSeconds] = Double(vitals.syncs.sumMicroseconds) / 1e6
        totals[.users] = Double(traffic.usersCount)
        totals[.sessions] = Double(counters.sessions)
        totals[.memoryBytes] = Double(vitals.residentBytes)
        totals[.diskFreeBytes] = Double(space?.freeBytes ?? 0)
        totals[.diskUsedBytes] = Double(space?.usedBytes ?? 0)
        return totals
    }
}

extension Duration {
    var seconds: Double { Double(nanoseconds) / 1e9 }
}
