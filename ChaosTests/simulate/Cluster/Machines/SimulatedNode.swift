import Base
import ClusterNode
import FaultTesting
import LogStorage
import NodeRoster
import Placement
import Raft
import Settings

/// One node's machine: clock and disk, which outlive the process, and the process itself.
struct SimulatedNode: Sendable {
    enum Status: Hashable, Sendable {
        /// No process runs; a start may be scheduled.
        case down
        case running
        /// Stopped by a signal; events are queued.
        case paused
        /// The node does not start because its disk is damaged, and stays down.
        case refused
        /// The node has not joined yet, is lost or was removed. Only the operator starts it.
        case outside
    }

    let index: Int
    var clock: VirtualClock
    /// What the monotonic clock showed at the last pause, if that pause stopped it.
    var stoppedClock: Instant?
    var disk = VirtualDisk()
    var lanes = [DiskLane(), DiskLane()]
    /// Average duration of a sync in nanoseconds.
    var syncMean: Int64

    /// Set by a `SlowSpell`, in nanoseconds: the extra time of each sync, and the least time
    /// between two turns.
    var slowSync: Int64 = 0
    var turnGap: Int64 = 0
    /// The process gets no processor before this time.
    var busyUntil = WorldTime.start
    var status = Status.down
    /// Number of the current process. Events for an earlier one are dropped.
    var processNumber: UInt32 = 0
    /// The incarnation of the current process.
    var incarnation = Incarnation(0)
    var startedAt = WorldTime.start
    /// When its process last started or resumed, and when one last ended or was paused.
    var runsSince = WorldTime.start
    var stoppedAt = WorldTime.start
    /// The peers' addresses that the process has learned from the cluster's node list.
    var locatedPeers = SortedMap<NodeID, String>()
    /// Why its last process was turned away.
    var refusal: NodeRefusal?
    /// The number of the node's last verdict that its log must be held back or given up. An
    /// operator's `--keep-log` must name it.
    var verdict: UInt64?
    /// Whether its disk has another cluster id than those of the other nodes, as after a restore.
    var isOfOtherCluster = false
    /// Whether the node had been removed when its process started.
    var startedGone = false
    /// The node's instance while its process runs, otherwise empty.
    var process: [NodeInstance] = []
    var inbox: [NodeEvent] = []
    /// Makes the node's work take time. Only plans with the nemesis `overload` have one.
    var shell: LimitedShell?
    /// When the process takes its next turn.
    var turnAt: WorldTime?
    /// The number of consecutive turns that only the node's own deadline has caused, and the time
    /// of the first one.
    var idleTurns = 0
    var idleSince = WorldTime.start
    /// What the node has sent to its peers.
    var sent = (frames: 0, sections: 0, bytes: 0)

    /// No process starts before this time.
    var awayUntil = WorldTime.start
    /// Kills the process after this number of further storage directives.
    var killAfterDirectives: Int?
    /// Each process that starts before this time is killed during its recovery.
    var startsFailUntil: WorldTime = .start
    /// The size of the disk; nil if it is never full.
    var capacityBytes: Int?
    /// Whether another program takes the space that the node frees. It does so just before each
    /// measurement of the disk, so no measurement shows free space.
    var staysFull: Bool = false
    /// The number of the disk's inodes; nil if there is no limit.
    var capacityFiles: Int?
    /// When the process measures its disk again.
    var nextMeasurement = WorldTime.start
    /// Where synced data was damaged. The node must detect it.
    var damage: (file: FileName, offset: Int)?
    /// Whether the node has lost data and continues with new replicas.
    var hasLostData = false
    /// An older state of the disk, which a fault puts back later.
    var image: SimulatedCluster.DiskImage?
    /// Whether the disk was replaced by an older or an empty one, so that peers may remember more
    /// of the node's log than the disk has.
    var isRolledBack = false
    /// A copy of the data directory, which is put back at the end of the run.
    var backup: VirtualDisk?
    var failsNextSync = false
    /// With `failsNextSync`, the number of syncs that succeed before the one that fails.
    var syncsBeforeFailure: Int = 0
    /// The correct configuration, while the node is given one with another number of shards.
    var rightPlan: NodePlan?
    /// No sync of the log completes before this time, also for later processes.
    var logStalledUntil = WorldTime.start
    /// No sync of the other files completes before this time, in processes that start before it.
    var filesStalledUntil = WorldTime.start
    /// Whether a sync has failed, so that the process must end.
    var isDiskBroken = false

    init(index: Int, clock: VirtualClock, syncMean: Int64) {
        self.syncMean = syncMean
        self.index = index
        self.clock = clock
    }

    var isUp: Bool { !process.isEmpty }
    var leadsCoordination: Bool {
        process.first?.consensus(of: GroupNumbers.coordination)?.isLeader == true
    }
    /// Whether its replica of the coordination group has voters, and so belongs to a cluster.
    var hasCoordination: Bool {
        process.first?.consensus(of: GroupNumbers.coordination)?.isPassive == false
    }
    /// Whether it must run once the faults have ended.
    var mayRun: Bool { status != .refused && status != .outside }

    var space: DiskSpace {
        DiskSpace(
            freeBytes: capacityBytes.map { max(0, $0 - disk.usedBytes) } ?? 1 << 40,
            totalBytes: capacityBytes ?? 1 << 40,
            freeInodes: max(0, (capacityFiles ?? 0) - disk.filesCount),
            totalInodes: capacityFiles ?? 0)
    }
    /// Whether the report of a failed disk is still queued.
    var hasQueuedDiskFailure: Bool {
        inbox.contains { event in
            if case .storageFailed = event { true } else { false }
        }
    }
    /// The getter is mutating only so that Swift does not copy the whole node to call it.
    var nextDeadline: Instant? {
        mutating get { process.readFirst { $0.nextDeadline } }
    }

    mutating func forEachReplica(_ body: (RaftInstance) -> Void) {
        if isUp { process.read(at: 0) { $0.forEachReplica(body) } }
    }

    /// Handles the queued events, then expired deadlines, and ends the turn.
    mutating func takeTurn(
        _ events: [NodeEvent], at moment: Moment, into directives: inout [NodeDirective]
    ) {
        guard isUp else { return }
        for event in events { process[0].handle(event, at: moment, into: &directives) }
        if let deadline = nextDeadline, deadline <= moment.monotonic {
            process[0].timeDidAdvance(to: moment, into: &directives)
        }
        process[0].endTurn(at: moment, into: &directives)
    }

    /// Runs a lane until it waits for a sync; see `DiskLane`.
    mutating func proceed(_ lane: Int, completed: inout [StorageToken]) -> DiskLaneFailure? {
        lanes[lane].proceed(on: &disk, completed: &completed)
    }

    /// Fails the sync for which a lane waits. The lane stops.
    mutating func failSync(_ lane: Int, random: inout SeededRandom) {
        guard let directive = lanes[lane].current else { return }
        disk.failSync(directive, random: &random)
    }

    mutating func finishSync(_ lane: Int) -> DiskLaneFailure? {
        lanes[lane].finishCurrent(on: &disk)
    }
}

extension StorageLane {
    /// Index among the lanes of a node.
    var number: Int {
        switch self {
        case .log: 0
        case .bulk: 1
        }
    }
}
