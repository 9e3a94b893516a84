import Admin
public import Base
import Controller
import CrossGroup
import EntryDelivery
import Gateway
import HistoryStorage
import Hooks
import LogStorage
import Monitoring
import NodeReplicas
internal import NodeRoster
public import Placement
import Replication
import Settings

/// A whole node as one value: events in, directives out.
///
/// Time and randomness are arguments. The state is in components, and each of them changes nothing
/// but itself. What a component wants from others it gives as directives, which `dispatch` carries
/// out. So no component is called while it is still working.
///
/// What goes to the disk and to peers is collected over a whole iteration of the event loop (a
/// turn) and leaves in `endTurn`: at most one write, one sync, and one frame on each connection to
/// a peer.
public struct NodeInstance: Sendable {
    /// Makes the compiler pass this large struct by address.
    private let byAddress = PassedByAddress()
    /// The node's configuration.
    let plan: NodePlan

    // Disk and network.
    var storage: NodeStorage
    var history: HistoryStore
    var repairs = FileRepairs()
    var purge = PurgeCompletion()
    var backup = BackupSource()
    /// Keeps the node from voting if its disk was rolled back to an older copy.
    var rollback: RollbackGuard
    var peers: PeerLinks
    var roster: Boxed<RosterKeeper>

    // Replicated state.
    var replicas: ReplicaSet
    var router: RequestRouter<RequestPurpose>
    var tables: ClusterTables

    // Work across groups and nodes.
    var delivery: DeliveryStreams
    var accountRequests: AccountRequests<RequestPurpose>
    var outboxes = Outboxes()
    var crossPartitionDispatcher = CrossPartitionDispatcher()
    var revocations: RevocationGuard
    /// Builds users' chat lists, and collects marks into shared commands.
    var chatRequests: ChatRequests
    /// Queries that go to several message groups, and whose answers are merged.
    var mergedQueries = MergedQueries<RequestPurpose>()
    /// An acknowledgement tells the sender which recipients are offline. It waits here until the
    /// node knows which of them hide that from the sender.
    var blockChecks = BlockChecks()
    var hooks: HookDispatcher
    /// Orders the purges that are due, and finds unused attachments.
    var sweeps = Boxed(SweepRound())
    var bucketMaintenance = Component<BucketMaintenance, BucketMaintenance.Directive>(
        BucketMaintenance())
    /// Repairs the differences between groups after one of them has lost entries.
    var chatReconciler = ChatReconciler()
    var abandonedDeletions: AbandonedDeletions = AbandonedDeletions()
    /// Moves leaderships and replicas until each group has its assigned leader and voters.
    var reconciler: Boxed<GroupReconciler>
    /// Rebuilds a group that has lost every replica.
    var rebuilder = Boxed(GroupRebuilder())
    var controller: Component<ControllerInstance, ControllerDirective>?

    // Clients.
    var gateway: Component<GatewayInstance, GatewayDirective>
    /// Serves ZooKeeper clients, and holds the node's own ZooKeeper session. This and `controller`
    /// are set while the node starts, and are never nil afterwards.
    var coordination: CoordinationServer?
    var admin: Boxed<AdminServer>
    var treeReads = PendingTreeReads()
    var audit: Boxed<AuditQueue>
    var monitor = Boxed(NodeMonitor())

    /// The newest ring that this node knows. It is that of the configuration file until the node
    /// has read one in the tables.
    public internal(set) var ring: Ring
    /// The shell's last measurements of the process.
    var vitals: NodeVitals { storedVitals ?? NodeVitals() }
    @OnHeap private var storedVitals: NodeVitals?
    var random: SeededRandom
    /// The random nonce that this node puts into the cluster id if it becomes the controller of a
    /// cluster that has none.
    let newClusterNonce: UInt64
    var work = PendingWork()
    var buffers = NodeBuffers()
    var stopping: Stopping?
    /// Whether this node rejects clients because it cannot confirm its registration.
    public internal(set) var isFenced: Bool = true
    /// Whether it has accepted clients since its start. Every node begins fenced.
    var hasServed = false
    /// Observations from code that has no array of directives at hand. `dispatch` passes them on.
    var observations: [Observation] = []

    // Readiness is no single phase: a node can be fenced and stopping, or can stop before its log
    // is recovered. These are the combinations. None is inlined, which could copy the whole node.

    /// Whether the node may vote and acknowledge: its recovered log is durable again, and no peer
    /// remembers a longer one.
    @inline(never) public var takesPart: Bool { storage.isRecovered && rollback.takesPart }
    /// Whether the node takes part, and is not stopping.
    @inline(never) var isRunning: Bool { takesPart && stopping == nil }
    /// Whether the node takes part, and is not fenced.
    @inline(never) var isConfirmed: Bool { takesPart && !isFenced }

    /// The operations on this node's disk that have made no progress for too long.
    public var diskStalls: [DiskStall] { storage.watch.stalls }
    public var spaceLevel: SpaceLevel { storage.level }

    struct Stopping: Sendable {
        /// The longest wait for snapshots. They only speed up the next start: the log has all the
        /// data.
        static let snapshotTimeout: Duration = .seconds(10)
        /// The longest wait for the node's ZooKeeper session to close. A working leader answers
        /// much sooner, and a session that is not closed expires.
        static let leaveTimeout: Duration = .milliseconds(300)

        /// Until this time the node waits for its clients to leave.
        var deadline: Instant
        /// Until this time the node waits for others to take over its groups.
        var transferDeadline: Instant
        /// Until this time the node waits for the snapshots of its replicas.
        var snapshotDeadline: Instant
        /// Until this time the node waits for the end of its ZooKeeper session; nil until it has
        /// asked to close that session.
        var leaveDeadline: Instant?
        var isDone = false
    }

    // MARK: Entry points

    public mutating func handle(
        _ event: NodeEvent, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        checkClocks(at: moment)
        switch event {
        case .storageFailed(let reason):
            if isPlanted(.failedSyncIgnored) { return }
            directives.append(.halt("the disk failed: \(reason)"))
            return
        case .storageCompleted(let token) where token.purpose == .history:
            storage.watch.ended(token)
            history.isLogSlow = storage.isSlow(at: moment.monotonic)
            history.completed(token, at: moment.monotonic)
        case .storageCompleted(let token):
            if token.purpose == .log { storage.syncs.value.batchEnded(at: moment.monotonic) }
            storage.completed(token)
            if purge.completed(token) { reportPurgeIfFinished() }
        case .storageOutOfSpace(let token):
            storage.ranOutOfSpace(token, at: moment.monotonic)
            if token.purpose == .history { history.ranOutOfSpace(token, at: moment.monotonic) }
        case .diskMeasured(let space): storage.measured(space, at: moment.monotonic)
        case .diskProgressed(let progress): storage.watch.progressed(progress)
        case .workCompleted(let work, let result):
            storage.watch.ended(work)
            handleWork(work, result, at: moment, into: &directives)
        case .settingsReloaded(let settings):
            gateway.call { gateway, _ in gateway.change(settings) }
            coordination?.report(AccountRules(settings))
        case .vitalsMeasured(let vitals): storedVitals = vitals
        case .sampleRequested(let logged): sample(logged: logged, at: moment)
        case .seedResolved(let seed, let count):
            roster.call { $0.resolved(seed: seed, addressesCount: count) }
        case .shutdownRequested: beginStop(at: moment, into: &directives)
        case .clientConnected, .coordinationClientConnected, .clientReceived, .clientBacklog,
            .clientHalfClosed, .clientClosed, .overdueClientReceived, .overloadChanged,
            .clientDistrusted:
            handleClient(event, at: moment, into: &directives)
        case .peerAccepted, .peerDialled, .peerDialFailed, .peerFailedTLS, .peerReceived,
            .peerBacklog, .peerClosed, .peerRefusedKey:
            peers.handle(event, at: moment)
        }
        dispatch(at: moment, into: &directives)
    }

    /// Runs everything whose deadline has come.
    public mutating func timeDidAdvance(
        to moment: Moment, into directives: inout [NodeDirective]
    ) {
        checkClocks(at: moment)
        advanceTime(to: moment)
        dispatch(at: moment, into: &directives)
        endStopIfDue(at: moment, into: &directives)
    }

    /// Runs before any other work, for two reasons. The process may have been paused for so long
    /// that the node must be fenced. And its wall clock may have been set. The gateway adds an
    /// offset to that clock, to get the time on which the nodes agree. If a clock that was 200 days
    /// behind is set right, the old offset would make all tokens look expired.
    private mutating func checkClocks(at moment: Moment) {
        if peers.wasOwnClockSet(at: moment) { followClocks(at: moment) }
        keepFence(at: moment)
    }

    /// Ends an iteration of the event loop (a turn): proposes the collected commands, sends the
    /// frames and writes the log.
    ///
    /// No component has directives after a `dispatch`. So a step needs another one only if the
    /// components that it has called have new directives.
    public mutating func endTurn(at moment: Moment, into directives: inout [NodeDirective]) {
        checkClocks(at: moment)
        leaveIfDue(at: moment)
        askCoordinationBarrier(at: moment)
        askForBlocks(at: moment)
        // Marks that are due at once share the frames and the sync of this iteration. Their timer
        // would fire only in the next one.
        chatRequests.timeDidAdvance(to: moment.monotonic)
        if roster.read({ $0.hasDirectives }) { carryOutRoster(at: moment, into: &directives) }
        dispatch(at: moment, into: &directives)
        (replicas.isAsked, replicas.isOverloaded) = (false, false)
        if !replicas.queuedGroups.isEmpty {
            endTurnsOfReplicas(at: moment)
            dispatch(at: moment, into: &directives)
        }
        coordination?.endTurn()
        if coordination?.hasDirectives == true { dispatch(at: moment, into: &directives) }
        let hasEndedProposals = coordination?.hasEndedProposals == true
        if hasEndedProposals { reportEndedProposals(at: moment) }
        // The effects of all applied entries have been collected by now, so the streams to the
        // readers' nodes may advance to the last applied entry.
        if delivery.mayStream(at: moment.monotonic) { streamEntries(at: moment.monotonic) }
        settleRevocations(at: moment)
        if hasEndedProposals || delivery.hasDirectives || revocations.hasDirectives {
            dispatch(at: moment, into: &directives)
        }
        // The query for new receipts shares this iteration's frames with the streams.
        gateway.call { $0.askForReceipts(at: moment, into: &$1) }
        if gateway.hasDirectives { dispatch(at: moment, into: &directives) }
        while let piece = replicas.nextPiece(at: moment.monotonic) {
            drive(piece.group, .pieceAllowed(to: piece.member), at: moment)
        }
        if replicas.hasDirectives || router.hasDirectives {
            dispatch(at: moment, into: &directives)
        }
        peers.require(storage.format, at: moment)
        flushPeers(at: moment, into: &directives)
        if storage.flush() { storage.syncs.value.batchBegan(at: moment.monotonic) }
        storage.maintain()
        if !repairs.pending.isEmpty { finishRepairs() }
        storage.areHistoryFlushesRefused =
            history.isOutOfSpace && replicas.groups.contains(where: replicas.isBackedUp)
        if let change = storage.takeNewLevel() { observations.append(change) }
        if storage.hasDirectives || history.hasDirectives || !observations.isEmpty {
            dispatch(at: moment, into: &directives)
        }
        gateway.call { $0.endTurn(into: &$1) }
        if gateway.hasDirectives { dispatch(at: moment, into: &directives) }
        // Send frames again, because the gateway may just have answered long-polling requests that
        // other nodes have forwarded to it.
        flushPeers(at: moment, into: &directives)
        endStopIfDue(at: moment, into: &directives)
    }

    private mutating func endTurnsOfReplicas(at moment: Moment) {
        // Iterate over a copy, because the list changes meanwhile.
        buffers.groups.replaceSubrange(buffers.groups.indices, with: replicas.queuedGroups)
        for group in buffers.groups {
            let clock = peers.clock(for: router.voters(of: group), at: moment)
            drive(group, .turnEnded(clock: clock, deferral: peers.deferral), at: moment)
            beginTiming(group, at: moment.monotonic)
        }
    }

    private mutating func flushPeers(at moment: Moment, into directives: inout [NodeDirective]) {
        peers.flush(durableFrame: storage.durableFrame, at: moment)
        if peers.hasDirectives { dispatch(at: moment, into: &directives) }
    }
}
