import Base
import ClusterNode
import Configuration
import CoordinationService
import FaultTesting
import LogStorage
import Placement
import Raft
import Settings

/// The configuration (`NodePlan`) of every node in a run. The fault plan gives the nodes and
/// groups, and the settings are drawn from the seed.
///
/// Small limits make rare code paths frequent: segments of a few pages, a snapshot after a few
/// entries, one entry per append.
struct ClusterBlueprint: Sendable {
    static let adminToken = "the-admin-token-of-a-simulated-run"
    let plans: [NodePlan]
    /// The configurations of the founding nodes, which do not name the late nodes yet.
    let firstPlans: [NodePlan]
    let hasSmallLimits: Bool

    var recentMessagesCount: Int { plans[0].settings.limits.recentMessagesCount }

    init(plan: FaultPlan, chance: Chance) {
        var random = chance.stream(.settings)
        hasSmallLimits = random.chance(plan.smallLimitsProbability) && !plan.has(.overload)
        var settings = Self.ordinarySettings()
        if hasSmallLimits { Self.shrink(&settings, &random) }
        if hasSmallLimits, plan.hasRegions { Self.allowForDistance(&settings) }
        if hasSmallLimits { Self.shrinkHistory(&settings, chance) }
        // Plans with scenes or phones keep the default limits. Their checkers expect exact unread
        // counts, and beyond these limits the counts are only bounds.
        if plan.hasReaders || hasSmallLimits && plan.scenes == 0 && !plan.hasPhones {
            settings.limits.recentMessagesCount = Readers.recentMessagesCount
            settings.limits.threadPositionsMaximum = Readers.threadPositionsMaximum
        }
        // Only a scrub finds the damage in a file that its node never reads.
        if !hasSmallLimits, plan.has(.harmRun) {
            settings.history.scrubInterval = .seconds(10)
        }
        if plan.coordinationClients > 0 { Self.hurryCoordination(&settings, chance) }
        if plan.disturbsPlacement { Self.hurryController(&settings) }
        if plan.has(.cancelMove) { Self.slowMoves(&settings) }
        if plan.has(.overload) { Self.prepareOverload(&settings) }
        if plan.replicaGraceSeconds > 0 {
            settings.controller.replicaGrace = .seconds(plan.replicaGraceSeconds)
        }
        if plan.amendPercent > 0 || plan.hasCorrespondents || plan.hasDeletions {
            settings.history.purgeDelay = .seconds(2)
        }
        // Plans with scripted users keep the default lifetime of unused uploads, because faults may
        // delay the message that uses an upload for longer than the short one.
        if plan.filePercent > 0, !plan.hasCorrespondents, !plan.hasDeletions, plan.scenes == 0 {
            settings.history.unusedAttachmentLifetime = FilesAreWhole.unusedLifetime
        }
        if plan.usesBucket { SimulatedBucket.prepare(&settings, chance) }
        if plan.isLive { settings.hooks = SimulatedHook.settings(in: plan) }
        if plan.hasCheck { settings.hooks += SimulatedApp.hooks(chance) }
        if plan.hasPush { settings.push = SimulatedReceivers.settings }
        if plan.hasThefts { TheftLedger.prepare(&settings) }
        if plan.scenes > 0 { settings.gateway.hasDirectory = true }
        if isPlanted(.termUsedTwice) { settings.replica.raft.termsSkippedMaximum = 0 }
        if !plan.settings.isEmpty { Self.apply(plan.settings, to: &settings) }
        Self.lowerLargeThreshold(&settings, percent: plan.largePercent, chance)
        let nodes = plan.places(chance).enumerated().map { index, place in
            NodeDescription(
                id: NodeID(index: index),
                clientURL: "http://\(SimulatedCluster.address(ofNode: index))",
                peerAddress: "n\(index + 1):7081", host: "h\(place.host + 1)",
                zone: plan.zones > 0 ? "z\(place.zone + 1)" : "")
        }
        let formats = ClusterFormat.first...Self.firstFormat(in: plan, &random)
        let all = Self.plans(plan, of: nodes, settings, formats)
        plans = plan.joinsFromSeeds ? all.map { Self.joining($0, plan) } : all
        var first = Self.plans(plan, of: nodes.dropLast(plan.lateNodes), settings, formats)
        // Otherwise a cluster with one founder would keep one replica of each group for ever.
        if plan.hasOneFounder { first[0].replicasCount = 3 }
        firstPlans = first
    }

    /// The format in which the cluster begins. With an earlier one, the run must upgrade it.
    private static func firstFormat(in plan: FaultPlan, _ random: inout SeededRandom)
        -> ClusterFormat
    {
        if plan.hasRollingUpgrade { return .oldestServed }
        guard plan.hasPhones || plan.hasReaders else { return .newest }
        return random.choice(of: [.oldestServed, .newest, .newest])
    }

    /// The configuration of a node that joins from seeds, and so names only itself. All other nodes
    /// are its seeds, even those that do not run.
    static func joining(_ full: NodePlan, _ plan: FaultPlan) -> NodePlan {
        var own = full
        own.nodes = [full.own]
        own.groups = groups(plan, own.nodes)
        own.ring = Ring.balanced(over: [full.node], epoch: RingEpoch(1))
        own.seeds =
            plan.has(.addresses)
            ? [AddressBook.seedsName] : full.nodes.filter { $0.id != full.node }.map(\.peerAddress)
        return own
    }

    /// Replaces drawn settings with the plan's values. If the plan sets any key of the log, the
    /// log's other keys return to their defaults, because the drawn ones may not fit.
    static func apply(_ values: [FaultPlan.Setting], to settings: inout NodeSettings) {
        var all = ClusterSettings()
        all.node = settings
        if values.contains(where: { $0.key.section == "log" }) { all.node.log = NodeSettings().log }
        // Errors are ignored. `PlanReader` has checked the plan's values, and the drawn small
        // limits may lie outside the ranges that operators are allowed.
        _ = all.set(values.map { ($0.key, $0.value) })
        settings = all.node
    }

    private static func plans(
        _ plan: FaultPlan, of nodes: [NodeDescription], _ settings: NodeSettings,
        _ formats: ClosedRange<ClusterFormat>
    ) -> [NodePlan] {
        let (ids, groups) = (nodes.map(\.id), groups(plan, nodes))
        return ids.map { id in
            var own = NodePlan(
                cluster: "simulated", node: id, nodes: nodes, groups: groups,
                ring: Ring.balanced(over: ids, epoch: RingEpoch(1)),
                partitions: PartitionMap.balanced(shardsCount: plan.shards),
                secrets: NodeSecrets(
                    cluster: "the cluster's secret of a run", tokens: "what signs a run's tokens",
                    admin: Bytes(Self.adminToken)),
                settings: Self.settings(settings, of: id))
            own.formats = formats
            return own
        }
    }

    private static func settings(_ shared: NodeSettings, of node: NodeID) -> NodeSettings {
        // This planted fault shows only if the nodes' configuration files differ.
        if isPlanted(.limitsTakenFromFile) {
            var own = shared
            own.limits.textScalarsMaximum = 3 * Int(node.rawValue)
            return own
        }
        return shared
    }

    static func groups(_ plan: FaultPlan, _ nodes: [NodeDescription]) -> [GroupPlan] {
        let ids = nodes.map(\.id)
        let shards = (0..<plan.shards).map { ShardID(UInt16($0)) }
        let numbers =
            [GroupNumbers.coordination, GroupNumbers.membership]
            + shards.map { GroupNumbers.messages(of: $0) }
        let placement = ReplicaPlacement(
            groups: numbers,
            nodes: nodes.map { PlacementNode(id: $0.id, host: $0.host, zone: $0.zone) },
            replicas: min(3, ids.count))
        return numbers.map { number in
            let shard = GroupNumbers.shard(of: number)
            let isCoordination = number == GroupNumbers.coordination
            return GroupPlan(
                id: number,
                kind: isCoordination ? .coordination : shard == nil ? .membership : .messages,
                shard: shard,
                voters: isCoordination && plan.goesBack
                    ? ids : placement.groups[number]?.voters ?? [],
                preferredLeader: placement.groups[number]?.preferredLeader)
        }
    }

    private static func ordinarySettings() -> NodeSettings {
        var settings = NodeSettings()
        settings.log.segmentBytes = 256 << 10
        settings.log.batchBytesMaximum = 128 << 10
        settings.gateway.isRegistrationOpen = true
        settings.gateway.messagesPerSecond = 0
        settings.gateway.heartbeat = .seconds(5)
        settings.drainTimeout = .milliseconds(300)
        // The simulator loses consensus frames silently, which no TCP connection would do. So a
        // leader must give up waiting for an answer sooner.
        settings.replica.snapshotAnswerTimeout = .seconds(2)
        return settings
    }

    /// Shortens the controller's delays, so that they end within a run.
    private static func hurryController(_ settings: inout NodeSettings) {
        settings.controller.orderedVotersInterval = .seconds(6)
        settings.controller.moveStallTimeout = .seconds(12)
        settings.controller.flapDelay = .seconds(5)
    }

    /// Makes moves easy to obstruct. Each move needs a snapshot, which a slow disk can hold up, and
    /// only one move may run at a time.
    private static func slowMoves(_ settings: inout NodeSettings) {
        settings.controller.groupsMovingMaximum = 1
        (settings.replica.snapshotLogEntries, settings.replica.keptEntries) = (10, 2)
    }

    /// Makes frames small, and keeps clients at the nodes that an overload has chosen.
    private static func prepareOverload(_ settings: inout NodeSettings) {
        settings.frameBytesMaximum = LimitedShell.frameBytesMaximum
        settings.gateway.relocationDelay = .seconds(3_600)
        // The workload's sessions wait only 5 s, and should get the node's answer before.
        settings.router.requestTimeout = .seconds(4)
    }

    /// Makes ZooKeeper sessions expire within a run, and queues small enough to fill up.
    private static func hurryCoordination(_ settings: inout NodeSettings, _ chance: Chance) {
        var random = chance.stream(.coordination)
        let tick = random.choice(of: [200, 200, 400, 1_000])
        settings.coordination.tick = .milliseconds(tick)
        settings.coordination.sessionTimeoutMinimum = .milliseconds(max(tick, 500))
        settings.coordination.outstandingMaximum = random.choice(of: [3, 16, 1_000])
        settings.coordination.barriersMaximum = random.choice(of: [1, 4])
        // In some runs, leaders reach their limit of uncommitted entries and reject proposals.
        if random.chance(0.4) {
            settings.replica.raft.uncommittedEntriesMaximum = random.choice(of: [2, 6])
        }
        // In some runs, the tree becomes full. The cluster's own znodes count, too.
        if random.chance(0.3) { settings.limits.znodesMaximum = random.within(20...60) }
        if random.chance(0.1) { settings.limits.treeBytesMaximum = random.within(1_000...20_000) }
    }

    /// Makes groups flush their history after a few entries, so that every run has lookups, merges
    /// and fetches.
    private static func shrinkHistory(_ settings: inout NodeSettings, _ chance: Chance) {
        var random = chance.stream(.settings).stream(1)
        settings.replica.sealBytes = random.choice(of: [400, 1 << 10, 2 << 10])
        settings.history.runsMerged = random.choice(of: [2, 2, 3])
        settings.history.blockBytes = random.choice(of: [64, 1 << 10])
        settings.history.pageBlocks = random.choice(of: [1, 4])
        settings.history.stepBytes = random.choice(of: [256, 64 << 10])
        settings.history.scrubInterval = .seconds(random.choice(of: [3, 10]))
        settings.history.answerTimeout = .milliseconds(500)
    }

    /// With one entry for each round trip of 220 ms, a follower could never catch up. Nor could it
    /// with 256 bytes of a snapshot for each round trip: the snapshot would arrive outdated.
    private static func allowForDistance(_ settings: inout NodeSettings) {
        settings.replica.raft.windowAppendsMaximum = 8
        settings.replica.snapshotPartBytes = 4 << 10
    }

    private static func lowerLargeThreshold(
        _ settings: inout NodeSettings, percent: Int, _ chance: Chance
    ) {
        var random = chance.stream(.settings).stream(3)
        guard random.below(100) < percent else { return }
        settings.gateway.smallClusterNodesMaximum = 2
        settings.peering.smallClusterNodesMaximum = 2
    }

    private static func shrink(_ settings: inout NodeSettings, _ random: inout SeededRandom) {
        settings.log.segmentBytes = random.choice(of: [8 << 10, 16 << 10, 64 << 10])
        settings.log.batchBytesMaximum = settings.log.segmentBytes / 2
        settings.log.spareSegments = random.below(3)
        settings.replica.snapshotLogEntries = random.choice(of: [5, 20, 100])
        settings.replica.snapshotLogBytes = random.choice(of: [512, 4 << 10, 64 << 10])
        settings.replica.keptEntries = random.choice(of: [0, 2, 50])
        settings.replica.keptBytesMaximum = random.choice(of: [1 << 10, 1 << 20])
        settings.replica.snapshotPartBytes = random.choice(of: [256, 4 << 10])
        settings.replica.raft.appendEntriesMaximum = random.choice(of: [1, 2, 16])
        settings.replica.raft.appendBytesMaximum = random.choice(of: [64, 1 << 10, 64 << 10])
        settings.replica.raft.windowAppendsMaximum = random.choice(of: [1, 2, 8])
        settings.replica.raft.applyEntriesMaximum = random.choice(of: [1, 3, 64])
        settings.delivery.recentEffectsMaximum = random.choice(of: [8, 64, 1_024])
        settings.delivery.batchEffectsMaximum = random.choice(of: [1, 16])
        settings.frameBytesMaximum = random.choice(of: [1 << 10, 64 << 10])
        settings.logSegmentsMaximum = random.within(2...4)
    }
}
