import Admin
import AdminWire
public import Base
import Controller
import CoordinationService
import CrossGroup
import EntryDelivery
import Gateway
import NodeReplicas
public import Placement
import Raft
import Replication
import Settings
import ZooKeeperWire

/// Follows the cluster's tables on every node, and writes them through this node's own ZooKeeper
/// session.
///
/// A node accepts commands for its groups only when it has read the tables, so that the first
/// command of a group already follows the cluster's rules.
///
/// `shards` in the configuration file counts only until the node has read the partition map, and it
/// serves no client before that. The rules in the logs keep the number with which the cluster
/// began, because the partitions of those first groups follow from it.
extension NodeInstance {
    /// The cluster format, as this node read it last.
    public var format: ClusterFormat { tables.format }
    /// The format of new files. The write-ahead log records it too, so after a start it is known
    /// before the tables are read.
    public var diskFormat: ClusterFormat { max(storage.format, tables.format) }
    public var limits: MachineLimits { tables.limits(or: plan.settings) }

    /// The rules in a group's log; nil if it has none yet, or if no replica is here.
    public func rules(of group: ReplicaGroupID) -> MachineRules? { replicas.loggedRules(of: group) }

    /// The voters and the leader that the group should have.
    public func assignment(of group: ReplicaGroupID) -> GroupAssignment? {
        tables.assignments[group]
    }

    public func preferredLeader(of group: ReplicaGroupID) -> NodeID? {
        tables.preferredLeader(of: group)
    }

    // MARK: Following

    /// Reads the tables after something at or below `/rookery` has changed, or the replica of the
    /// tree is new.
    mutating func tablesDidChange(in scope: TableScope = .all, at moment: Moment) {
        guard let machine = replicas.tree else { return }
        let wasServed: Bool = tables.isFormatServed
        for change in tables.read(machine, in: scope) { follow(change, at: moment) }
        // A node with tables belongs to a cluster, even if the tables are too old to have a cluster
        // id. `legacy` then stands for the missing id.
        if tables.areComplete { peers.adopt(tables.clusterID ?? .legacy, at: moment) }
        readRoster()
        router.follow(tables, replicas: replicas, at: moment.monotonic)
        delivery.leaveRetiredGroups(
            at: moment.monotonic, successorsOfRetired: tables.successors(ofRetired:))
        if tables.isFormatServed != wasServed {
            fenceGateway(at: moment)
            reconcile(replicas.groups, by: LeaderBalancer.allowLeadership, at: moment)
        }
        delivery.follow(tables.recoveries, isServing: !isFenced, at: moment.monotonic)
        reconcile(tables.recoveries.keys, by: LostMajority.check, at: moment)
        reconcile(scope.select(tables.unfoundedGroups), by: GroupBootstrap.check, at: moment)
        reconcile(scope.select(replicas.groups), by: GroupSuccession.check, at: moment)
        showTreeToController(at: moment)
    }

    private mutating func follow(_ change: ClusterTables.Change, at moment: Moment) {
        switch change {
        case .ring:
            follow(tables.ring, at: moment)
            observations.append(.ringFollowed(ring.epoch, arcsHere: ring.shares[plan.node] ?? 0))
        case .format where !plan.formats.contains(format):
            observations.append(.formatUnknown(format, supported: plan.formats))
            // Without a session the node stays fenced and rejects clients.
            carryOutSession(coordination?.endSession(at: moment.monotonic), at: moment)
        case .format:
            gateway.call { [format] gateway, _ in gateway.format = format }
            observations.append(.formatFollowed(format))
            storage.raiseFormat(to: format)
            tellRules(to: replicas.groups, at: moment)
        case .settings:
            gateway.call { [limits] gateway, _ in gateway.limits = limits }
            tellRules(to: replicas.groups, at: moment)
            // A fenced node may not know the present limits yet.
            if !isFenced { observations += tables.reportIgnoredLimits(in: plan.settings) }
        // The partition map in the tree has replaced that of the configuration file.
        case .firstMap: delivery.follow(tables.partitions, at: moment.monotonic)
        case .roster: router.nodesChanged(to: tables.nodes.map(\.id))
        case .undecodable(let path, let why): observations.append(.tableUndecodable(path, why))
        }
    }

    /// Lets tests give the node a ring. A running node gets its rings from the tables.
    package mutating func follow(
        _ ring: Ring, at moment: Moment, into directives: inout [NodeDirective]
    ) {
        follow(ring, at: moment)
        dispatch(at: moment, into: &directives)
    }

    /// A newer ring sends clients to other nodes. Sessions and streams do not depend on it.
    private mutating func follow(_ ring: Ring, at moment: Moment) {
        guard ring.epoch > self.ring.epoch else { return }
        self.ring = ring
        gateway.call { $0.ringDidChange(ring, at: moment, into: &$1) }
    }

    /// Tells the replicas the rules that the tables ask for, so that each leader proposes a log
    /// entry with these rules.
    mutating func tellRules(to groups: [ReplicaGroupID], at moment: Moment) {
        for group in groups {
            guard let rules = tables.wantedRules(plan, replicas: replicas) else { return }
            replicas.handle(.rulesWanted(rules), in: group, at: moment.monotonic)
        }
    }

    /// Fences the node when the confirmation of its registration has run out, and ends the fence
    /// when the registration is confirmed again.
    mutating func keepFence(at moment: Moment) {
        let until = coordination?.session.confirmedUntil
        let isUp = Fence.isUp(wasUp: isFenced, confirmedUntil: until, at: moment.monotonic)
        guard isUp != isFenced else { return }
        isFenced = isUp
        followClocks(at: moment)
        // A node that is shutting down ends its registration itself, which is no reason for a
        // warning.
        if stopping?.leaveDeadline == nil { observations.append(isUp ? .fenced : .unfenced) }
        if isUp { revocations.fenced() } else { readRoster() }
        fenceGateway(at: moment)
        reconcile(replicas.groups, by: LeaderBalancer.allowLeadership, at: moment)
        reconcile(tables.unfoundedGroups, by: GroupBootstrap.check, at: moment)
        if !isUp { observations += tables.reportIgnoredLimits(in: plan.settings) }
    }

    // MARK: Writing

    /// Writes a change of the tables. Without a session the change fails at once with
    /// `connectionLoss`, and this returns false.
    @discardableResult mutating func writeTables(
        _ operations: [MultiOperation], for change: TableChange, at moment: Moment
    ) -> Bool {
        if changeTables(operations, for: change, at: moment) { return true }
        tableChangeFinished(change, .connectionLoss, at: moment)
        return false
    }

    /// Makes the cluster expect backups. Only the first attempt counts, so that a job that fails
    /// every night does not put the warning off. The tree refuses the write if another node was
    /// quicker.
    mutating func recordBackupAttempt(at moment: Moment) {
        guard tables.lastBackup == nil, tables.firstBackupAttempt == nil else { return }
        // On full or hanging disks the write could be refused, or never end. The session would then
        // lose its connection and the node be fenced, just when the backup is needed most.
        guard spaceLevel != .full, diskStalls.isEmpty else { return }
        let operation: MultiOperation = tables.writing(Bytes(), to: RookeryPaths.backupAttempt)
        writeTables([operation], for: .backupAttempt, at: moment)
    }

    mutating func carryOutOrder(_ order: TableOrder, at moment: Moment) {
        switch order {
        case .answer(let reply): answerOperators([reply])
        case .write(let operations, let change, let refusal):
            if !changeTables(operations, for: change, at: moment) { answerOperators([refusal]) }
        }
    }

    /// The tree has accepted or refused a change of the tables that this node asked for.
    mutating func tableChangeFinished(
        _ change: TableChange, _ error: ZooKeeperError?, at moment: Moment
    ) {
        let now = moment.monotonic
        switch change {
        case .controller(let id):
            controller?.call { $0.changeDidFinish(id, error: error, at: now, into: &$1) }
        case .groupChange(let request, let change):
            assignmentWriteFinished(for: request, change, error, at: moment)
        case .reconfiguration(let voters, let list, let requester):
            assignmentWriteFinished(of: voters, toPublish: list, for: requester, error, at: moment)
        case .recovery(let group, let caller):
            answerOperators(
                reconciler.call { $0.changes.recoveryWriteFinished(of: group, error, for: caller) })
        case .format(let format, let caller):
            answerOperators([TableOrder.reply(to: format, error, upgradeStatus, for: caller)])
        case .assignment(let group):
            if error == nil { reconciler.call { $0.voters.writeSucceeded(for: group) } }
        case .record, .keptRetention, .automaticUpgrade, .backupAttempt: break
        case .order(let caller): _ = admin.call { $0.resume(caller, with: .written(error)) }
        case .backup(let caller):
            answerOperators([TableOrder.replyToBackup(error, plan, for: caller)])
        case .setting(let setting, let caller):
            if let error {
                return answerOperators([TableOrder.refuse(setting, error, for: caller)])
            }
            observations.append(.audit(AuditedChange(.setting(setting.key, setting.value), .done)))
            // The replica of the tree has applied the change, but the tables may not be read yet.
            tablesDidChange(at: moment)
            let status = SettingsStatus(plan, tables: tables, isFenced: isFenced)
            respond(AdminAnswer(status: 200, body: status.encoded()), toOperator: caller)
        }
    }

    // MARK: The controller

    /// Starts or stops the controller on this node. It runs on the leader of the coordination
    /// group, which may have changed.
    mutating func updateController(at moment: Moment) {
        let leads = leadsCoordination()
        if leads, controller?.read({ $0.isLeading }) == false {
            controller?.call { instance, _ in instance.leadershipDidBegin(at: moment.monotonic) }
            showTreeToController(at: moment)
        } else if !leads, controller?.read({ $0.isLeading }) == true {
            controller?.call { instance, _ in instance.leadershipDidEnd() }
        }
        if !leads { updateControllerWatch(at: moment) }
    }

    /// Lets the controller watch the tree on each voter of the coordination group. A voter that
    /// becomes the leader then already knows for how long each node has been absent. A fenced node
    /// does not watch, because its replica of the tree may be outdated.
    @inline(never) private mutating func updateControllerWatch(at moment: Moment) {
        let watches: Bool =
            !isFenced && tables.voters[GroupNumbers.coordination]?.contains(plan.node) == true
        if watches, controller?.read({ $0.isWatching }) == false {
            controller?.call { instance, _ in instance.beginWatching(at: moment.monotonic) }
            showTreeToController(at: moment)
        } else if !watches, controller?.read({ $0.isWatching }) == true {
            controller?.call { instance, _ in instance.stopWatching(at: moment.monotonic) }
        }
    }

    /// Whether this node leads and its replica has applied all that was committed before.
    @inline(never) private func leadsCoordination() -> Bool {
        guard case .own = coordination?.leadership, stopping == nil else { return false }
        if controller?.read({ $0.isLeading }) == true { return true }
        return replicas.isCaughtUpLeader(of: GroupNumbers.coordination)
    }

    private mutating func showTreeToController(at moment: Moment) {
        guard controller?.read({ $0.isWatching }) == true else { return }
        var facts = ControllerFacts(
            replicas: replicas, tables: tables, of: peers.clusterID,
            newClusterNonce: newClusterNonce)
        facts.stalledNodes = reconciler.read { $0.stalledNodes }
        controller?.call { $0.treeDidChange(facts, at: moment.monotonic, into: &$1) }
    }

    /// Tells the controller which nodes have stalled. Every node has a replica of the tree, so the
    /// leader of the coordination group sees which nodes have stopped storing entries. Call it once
    /// a second.
    mutating func showStalledNodesToController(at moment: Moment) {
        let lagging =
            replicas.readCoordination { $0.raft.laggingMembers(at: moment.monotonic) } ?? []
        // A node must lag in two calls in a row: just after an election, all followers seem to lag.
        let lasting: [NodeID] = reconciler.call { state in
            defer { state.laggingNodes = lagging.map(\.node) }
            return lagging.map(\.node).filter(state.laggingNodes.contains)
        }
        let stalled: [NodeID] = Set(lasting + peers.delays.table.hangingNodes).sorted()
        guard reconciler.read({ $0.stalledNodes }) != stalled else { return }
        reconciler.call { $0.stalledNodes = stalled }
        showTreeToController(at: moment)
    }

    mutating func controllerTimeDidAdvance(at moment: Moment) {
        updateController(at: moment)
        controller?.call { $0.timeDidAdvance(to: moment.monotonic, into: &$1) }
    }

    mutating func carryOutController(at moment: Moment) {
        let taken = controller?.takeDirectives() ?? []
        for directive in taken {
            switch directive {
            case .observe(let observation): observations.append(.controller(observation))
            case .commit(let id, let change):
                if writeTables(change.operations, for: .controller(id), at: moment) {
                    observations.append(.controllerChanges(change.reason))
                }
            }
        }
        controller?.reuse(taken)
    }
}
