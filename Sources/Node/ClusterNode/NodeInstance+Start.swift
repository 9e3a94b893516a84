import Admin
public import Base
import CrossGroup
public import Gateway
import Hooks
public import LogStorage
import NodeReplicas
internal import NodeRoster
import Settings

extension NodeInstance {
    /// Restores the node from its data directory.
    ///
    /// `directives` contain what must reach the disk before the node takes part.
    ///
    /// - Parameters:
    ///   - incarnation: a number that no earlier process of this node should have used.
    ///   - seed: for all randomness of this incarnation.
    public static func start(
        _ plan: NodePlan, files stored: StoredFiles, incarnation: Incarnation, seed: UInt64,
        at moment: Moment, into directives: inout [NodeDirective]
    ) throws(NodeStartFailure) -> NodeInstance {
        var disk = try RecoveredDisk(
            stored, under: plan, incarnation: incarnation, seed: seed, into: &directives)
        let (recovery, names) = (disk.recovery, disk.files.contents.keys)
        var node = NodeInstance(disk, random: SeededRandom(seed: seed), at: moment)
        disk.images.restore(recovery.plans(and: node.plan), by: plan.restoreAll)
        try node.restoreReplicas(recovery, disk.images, seed: seed, at: moment)
        // Refuse to start if the history files belong to another history, or contradict each other.
        try node.history.checkRuns(among: names, of: node.replicas)

        directives += disk.directives
        node.carryOutRoster(at: moment, into: &directives)
        node.awaitClusterIfEmpty(at: moment, into: &directives)
        // Leftovers are unfinished files and unused snapshots from a crash. Left files are logs and
        // snapshots that the node has abandoned after damage or a rollback of its disk.
        node.storage.started(
            leftovers: SnapshotFile.leftovers(among: names, groups: recovery.groups),
            leftFiles: names.filter(LeftFiles.contains))
        // This planted fault removes files too early, before the event loop starts.
        if isPlanted(.leftoversRemovedTooEarly) {
            node.carryOutStorage(at: moment, into: &directives)
        }
        return node
    }

    /// Sets the static files that the gateway serves to browsers. Call it before the event loop
    /// starts.
    public mutating func serve(_ pages: [StaticPage]) {
        gateway.call { gateway, _ in gateway.serve(pages) }
    }

    /// Makes the components. Each gets its own numbered stream of random numbers, so that a change
    /// in one does not change the numbers of the others.
    private init(_ disk: RecoveredDisk, random: SeededRandom, at moment: Moment) {
        let (plan, log, now) = (disk.plan, disk.recovery.log, moment.monotonic)
        let roster = disk.roster(at: now)
        self.plan = plan
        self.roster = Boxed(roster)
        rollback = RollbackGuard(disk.recovery, disk.point, roster, plan: plan, at: now)
        ring = plan.ringAtStart
        storage = disk.storage()
        history = disk.history(random: random.stream(6))
        peers = plan.peerLinks(
            to: roster.nodes, log: log, of: disk.point.clusterID, random: random.stream(1), at: now)
        replicas = ReplicaSet(
            snapshotBytesPerSecondMaximum: plan.settings.replica.snapshotBytesPerSecondMaximum)
        self.random = random.stream(3)
        var nonces = random.stream(7)
        newClusterNonce = nonces.next()
        router = plan.router(among: roster.nodes, random: &self.random)
        tables = ClusterTables(
            ring: ring, partitions: plan.partitions, groups: plan.groups, nodes: plan.nodes)
        delivery = plan.deliveryStreams(at: now)
        revocations = RevocationGuard(first: plan.membershipGroup?.id, at: now)
        gateway = Component(
            plan.gateway(ring: ring, urls: roster.clientURLs, random: random.stream(2)))
        coordination = plan.coordinationServer(incarnation: log.incarnation, at: moment)
        controller = Component(plan.controller)
        reconciler = Boxed(GroupReconciler(at: now))
        accountRequests = AccountRequests(timeout: plan.settings.router.requestTimeout)
        chatRequests = ChatRequests(
            markInterval: plan.settings.markInterval, accountsGroup: plan.membershipGroup?.id)
        hooks = HookDispatcher(plan.settings.hooks, push: plan.settings.push)
        admin = Boxed(
            AdminServer(
                serving: AdminOperations.all, secrets: plan.secrets, beganEmpty: disk.isEmpty))
        audit = Boxed(AuditQueue(node: plan.node, incarnation: log.incarnation))
        fenceGateway(at: moment)
    }
}
