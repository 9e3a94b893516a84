import AdminWire
import Base
import ClusterRequests
import CrossGroup
import Gateway
import HistoryStorage
import Hooks
import NodeReplicas
import Peering
import Placement
import Settings

/// The state and the counters of a node's components at one moment. Monitoring derives its rates,
/// its signs of trouble (symptoms) and the metrics from these readings.
///
/// The initializer reads the components that this module can import, and `NodeInstance` then sets
/// the `var` properties. Do not store a value of this type: it shares the replicas' memory, so the
/// next change of a replica would copy that replica's whole state.
public struct NodeReadings: Sendable {
    let moment: Moment
    public let status: NodeStatus
    let replicas: ReplicaSet
    let hooks: HookDispatcher
    /// By hook: the last failure to deliver a notice about an account.
    let noticeFailures: SortedMap<String, HookFailure>
    let pushServices: [PushServiceState]
    let mailProblem: String?
    let bucket: BucketReadings
    /// The statistics of the app's checks of messages.
    let checks: CheckStatistics
    let counters: GatewayCounters
    let traffic: GatewayTraffic
    /// The history files and attachment parts that each replica lacks.
    let shortfalls: [HistoryShortfall]
    /// History files and attachment parts that the node keeps only because its copies may be the
    /// last ones in the cluster.
    let keptHistory: [HistoryFile]

    public var settings: NodeSettings = NodeSettings()
    /// The formats that this program reads, and the commit from which it was built.
    public var formats: ClosedRange<ClusterFormat> = ClusterFormat.supported
    public var commit: String?
    /// What only the shell knows, such as the process's memory and its certificates.
    public var vitals: NodeVitals = NodeVitals()
    public var isFenced: Bool = false
    /// The requests to replica groups that wait in this node's router.
    public var requestsWaiting: Int = 0

    /// How many segment files the write-ahead log has.
    public var segmentsCount: Int = 0
    /// The disk's space; nil until the shell has measured it. `usableBytes` is what new files can
    /// take, which is 0 if too few inodes are free. `lacksBytes` says whether `freeBytes` is low.
    /// Even if it is not, the disk can refuse writes, for example because of a quota.
    public var space: (freeBytes: Int, usedBytes: Int, usableBytes: Int, lacksBytes: Bool)?
    public var spaceLevel: NodeStatus.Disk = .ample
    /// The size of the log, the snapshots, the history files and the attachments.
    public var filesBytes: Int = 0
    public var refusesUploads: Bool = false
    /// The free inodes, if they are too few.
    public var scarceInodes: Int?
    /// The kinds of disk work that make no progress.
    public var stalls: [(work: String, since: Instant)] = []
    public var slowReads: Symptom?
    public var slowSyncs: Symptom?

    /// The links to the other nodes, except removed ones.
    public var links: [PeerLinkStatus] = []
    /// The peers that have sent nothing lately, and for how long. The time is zero for a peer that
    /// is not connected.
    public var silences: [(node: NodeID, time: Duration)] = []
    /// The peers that are connected and not silent.
    public var heardPeers: [NodeID] = []
    public var roundTrips: [(node: NodeID, time: Duration)] = []
    public var longestRoundTrip: Duration = .zero
    /// The messages and connections from other nodes that were dropped, by reason.
    public var dropped: [DroppedCount] = []
    /// How far the time that all nodes agree on is ahead of this node's clock.
    public var clockOffsetMilliseconds: Int64 = 0
    /// The peer with whose clock this node compares its own, if it knows the clock of exactly one.
    public var onlyOtherClock: NodeID?
    public var agreedTime: WallTime {
        WallTime(milliseconds: moment.wall.milliseconds &+ clockOffsetMilliseconds)
    }

    /// When the cluster's last backup was completed; nil if none was.
    public var lastBackup: WallTime?
    /// If the next backup is overdue: the time of the last one, or else since when one is expected.
    public var withoutBackupSince: WallTime?
    /// This node's state in the cluster's node list.
    public var rosterState: NodeRecord.State = .active
    /// The replica groups that should exist according to the cluster's tables; nil until the tables
    /// name them.
    public var planned: [PlannedGroup]?
    /// The replica groups of the configuration file, which are used while `planned` is nil.
    public var groupsOfFile: [GroupPlan] = []
    /// The replica moves, node removals and splits that are in progress.
    public var changes: [RunningChange] = []
    /// Symptoms of groups that are large or badly placed, of slow links, of other clusters, and of
    /// an unfinished upgrade.
    public var findings: [Symptom] = []

    public init(
        _ status: NodeStatus, gateway: borrowing GatewayInstance, hooks: HookDispatcher,
        replicas: ReplicaSet, history: HistoryStore, bucket reports: [BucketReport],
        at moment: Moment
    ) {
        (self.moment, self.status, self.replicas, self.hooks) = (moment, status, replicas, hooks)
        noticeFailures = gateway.noticeFailures
        pushServices = hooks.services(at: moment.monotonic)
        mailProblem = gateway.mailProblem(at: moment.monotonic)
        bucket = BucketReadings(reports, replicas: replicas, history: history)
        (checks, counters, traffic) = (gateway.checkStatistics, gateway.counters, gateway.traffic)
        (shortfalls, keptHistory) = (history.shortfalls, history.keptHistory(at: moment.monotonic))
    }

    /// The counters since the node's start. Two such totals give the rates between them.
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
    public var seconds: Double { Double(nanoseconds) / 1e9 }
}
