import Base
import Controller
import EntryDelivery
import HistoryStorage
import LogStorage
import MessageWire
import Messages
import NodeReplicas
import Peering
import Placement
import Raft
import Replication
import Settings

/// Carries out the directives of `NodeStorage` and of `RollbackGuard`, which notices if the disk
/// was rolled back to an older copy. This file also decides what a node refuses while disks are
/// full or hang.
///
/// The disk's level is `full` whenever the node refuses commands for lack of space, also if only
/// the flushes of one group find none. Once a second, the leader of the coordination group tells
/// the controller which nodes hang or have fallen behind in that group.
///
/// Maintenance tells `HistoryStore` the last known space, and goes on while measurements fail or
/// hang.
///
/// A stalled node offers its groups as one with a low disk does, claims none, ignores transfers to
/// it and campaigns last. Downloads that it began to read itself go to the leader. To bound its
/// memory, the node takes no commands while its log hangs, or has grown to twice its limit because
/// snapshots do.
extension NodeInstance {
    mutating func carryOutStorage(at moment: Moment, into directives: inout [NodeDirective]) {
        var taken = Drain(storage.takeDirectives())
        while !taken.isEmpty { carryOut(taken.removeFirst(), at: moment, into: &directives) }
        storage.reuse(taken.finish())
    }

    private mutating func carryOut(
        _ directive: NodeStorage.Directive, at moment: Moment,
        into directives: inout [NodeDirective]
    ) {
        switch directive {
        case .disk(let lane, let steps): directives.append(.storage(lane, steps))
        case .replicaCreated(let group, let replica, let requester):
            addEmptyReplica(replica, of: group, requester: requester, at: moment)
        case .successorBegan(let image, let replica):
            addSuccessor(image, as: replica, at: moment)
        case .durable(let group, let awaited):
            drive(group, .recordsPersisted(awaited), at: moment)
            snapshotRecorded(awaited, of: group)
        case .recovered: beginIfReady(at: moment)
        case .marksSaved:
            rollback.didSave()
            finishRepairs(rewritten: LogMarks.file)
        case .marksPostponed: rollback.couldNotSave(at: moment.monotonic)
        case .logLeft: directives.append(.restart)
        case .snapshotSaved(let material, let replica, let file):
            snapshotSaved(material, replica, file, at: moment)
        case .snapshotWanted(let group): drive(group, .snapshotWanted, at: moment)
        case .snapshotPostponed(let group, let bytes):
            observations.append(.snapshotPostponed(group, bytes: bytes))
        case .snapshotPossible(let group, let replica):
            guard replicas.replicaID(of: group) == replica else { return }
            drive(group, .snapshotPossible, at: moment)
        case .arrivalDropped(let group, let replica, let position):
            guard replicas.replicaID(of: group) == replica else { return }
            drive(group, .arrivalDropped(position), at: moment)
        case .release(let body): startWork(.release(body), for: .release, into: &directives)
        }
    }

    /// If the durable records refer to a snapshot, lets the storage remove the older snapshot file.
    private mutating func snapshotRecorded(_ awaited: AwaitedRecords, of group: ReplicaGroupID) {
        switch awaited {
        case .write: break
        case .arrived(let position):
            delivery.snapshotInstalled(in: group, applied: replicas.applied(of: group))
            storage.snapshotNamed(position, of: group)
        case .kept(let position): storage.snapshotNamed(position, of: group)
        }
    }

    private mutating func snapshotSaved(
        _ material: SnapshotMaterial, _ replica: ReplicaID, _ file: FileName, at moment: Moment
    ) {
        guard replicas.replicaID(of: material.group) == replica else {
            return storage.discard(file, of: material.group)
        }
        finishRepairs(rewritten: file)
        observations.append(
            .snapshotKept(material.group, material.position.index, bytes: material.body.count))
        drive(material.group, .snapshotSaved(material, as: file), at: moment)
    }

    // MARK: Rolled-back disks

    /// A connection to the peer has opened. The first message on it tells what this node remembers
    /// of the peer's log.
    mutating func peerConnected(_ node: NodeID, at moment: Moment) {
        guard peers.isOpen(node, .consensus) else { return rollback.peerIsSilent(node) }
        reportLog(to: node, running: peers.runningProcesses(at: moment), at: moment)
    }

    mutating func sendLogReports(at moment: Moment) {
        guard rollback.beginReportsIfDue(at: moment.monotonic) else { return }
        let running = peers.runningProcesses(at: moment)
        for node in peers.nodes where peers.isOpen(node, .consensus) {
            reportLog(to: node, running: running, at: moment)
        }
    }

    private mutating func reportLog(
        to node: NodeID, running: SortedMap<NodeID, Incarnation>, at moment: Moment
    ) {
        let report = LogReport(of: self, to: node, running: running, at: moment)
        sendSection(.logReport, report.encoded(), of: GroupNumbers.coordination, to: node)
    }

    /// Takes a peer's report of what it remembers of this node's log. The report also says which
    /// process of each node is running, and whether the peer's process has voted or stored entries
    /// (`hasActed`).
    mutating func receive(_ report: LogReport, from node: NodeID, at moment: Moment) {
        guard let process = peers.process(of: node) else { return }
        if !rollback.takesPart { peers.trust(report.running, at: moment) }
        if report.hasActed { peers.confirm(node, at: moment) }
        rollback.receive(
            report, from: node, process, own: storage.incarnation,
            hasActed: rollback.hasActed(hasRecorded: storage.hasRecorded),
            at: moment.monotonic)
    }

    /// Carries out the directives of the `RollbackGuard`. The `marks` record how far the logs of
    /// this node and its peers reach. To "leave" the log is to set it aside, and start again with
    /// an empty one.
    mutating func carryOutRollback(at moment: Moment, into directives: inout [NodeDirective]) {
        var taken = Drain(rollback.takeDirectives())
        while !taken.isEmpty {
            switch taken.removeFirst() {
            case .save(let marks): storage.save(marks)
            case .takePart: beginIfReady(at: moment)
            case .leaveLog(let verdict):
                directives.append(.observe(.rolledBack(frame: rollback.began.frame, verdict)))
                storage.leaveLog(as: verdict.number)
            case .wait(let verdict): directives.append(.observe(.logHeldBack(verdict)))
            case .keepLog(let replaced):
                directives.append(.observe(.logKept))
                for group in replaced { removeReplica(of: group, at: moment, into: &directives) }
            case .foundRolledBack(let node, let mark):
                directives.append(
                    .observe(
                        .peerRolledBack(
                            node, remembered: mark, standsAside: rollback.phase == .standingAside)))
            }
        }
        rollback.reuse(taken.finish())
    }

    /// Lets the node begin to take part in its groups, once its log is durable and no peer
    /// remembers a longer one.
    mutating func beginIfReady(at moment: Moment) {
        guard takesPart else { return }
        history.begin(at: moment.monotonic)
        recoverCoordinationIfOrdered(at: moment)
        advanceTime(to: moment)
    }

    // MARK: Full and hanging disks

    /// Checks once a second whether the disk hangs or is slow, and gives up reads that have waited
    /// too long.
    mutating func watchDisk(at moment: Moment) {
        guard let changes = storage.watch.check(at: moment.monotonic) else { return }
        observations += changes.map(Observation.disk)
        followDelays(at: moment.monotonic)
        if isRunning {
            storage.probeIfIdle(at: moment.monotonic)
            if storage.watch.wantsReadProbe { history.probeDisk() }
            storage.confirmIfIdle(at: moment.monotonic)
        }
        for late in work.takeLateReadings(storage.watch) {
            switch late {
            case .download(let id, let query): submit(query, for: .gateway(id), at: moment)
            case .lookup(let id, let bytes):
                readingEnded(id, with: bytes, isRefusal: true, at: moment)
            }
        }
    }

    /// Why this node takes no commands for the group; nil if it does. Flushes that wait for the
    /// disk hold memory, so a group with too many of them takes no commands (`isBackedUp`).
    func refusalOfCommands(in group: ReplicaGroupID) -> RequestResult? {
        guard storage.takesCommands(in: group) else { return .diskFull }
        if isPlanted(.bucketFailureStopsUploads), history.bucketFailure != nil { return .diskFull }
        guard replicas.isBackedUp(group) || storage.isBackedUp else { return nil }
        return history.isOutOfSpace ? .diskFull : .overloaded
    }

    /// Refuses a command that no majority has space for, because its client would wait in vain.
    /// Uploads are refused sooner: see `refusesUploads`.
    func refusalOfVoters(for request: RoutedRequest, at moment: Moment) -> RequestResult? {
        let isBlocked =
            storage.fullPeers.block(request.group, router: router, at: moment.monotonic)
            || (MessageCommand.isUploadChunk(request.payload) && refusesUploads(in: request.group))
        return isBlocked ? .diskFull : nil
    }

    /// Whether the group takes no uploads, because no majority of its voters has ample space.
    /// Deleting files or moving them into a bucket takes commands, a flush and a snapshot, so disks
    /// that are completely full could never free themselves. The setting `mayFillDisks` turns this
    /// off, except for a group that moves its attachments into a bucket.
    private func refusesUploads(in group: ReplicaGroupID) -> Bool {
        let keepsSpace =
            !plan.settings.gateway.attachments.mayFillDisks
            || replicas.withMachine(of: group, { $0.bucketLedger?.isLeaving == false }) == true
        guard keepsSpace, let tree = replicas.tree else { return false }
        let voters = router.voters(of: group)
        let lowCount = voters.count { tree.has(RookeryPaths.lowDisk(of: $0)) }
        return !voters.isEmpty && 2 * lowCount >= voters.count
    }

    /// Whether this disk is low, and so are enough others that a group here takes no uploads.
    var refusesUploadsForLowDisk: Bool {
        storage.level == .low
            && replicas.groups.contains {
                GroupNumbers.storesMessages($0) && refusesUploads(in: $0)
            }
    }

    /// The nodes of a group whose disks are full or hang. Raft cannot tell: an idle group writes
    /// nothing, and a node with a full disk still stores Raft's configuration entries.
    func nodesUnableToStore(in group: ReplicaGroupID) -> [NodeID] {
        let nodes = replicas.raft(of: group)?.configuration.members.map(\.node) ?? []
        let full = nodes.filter {
            $0 == plan.node ? storage.level == .full : replicas.tree?.space(of: $0)?.isFull == true
        }
        return full + peers.delays.table.hangingNodes
    }

    mutating func recordFullPeer(_ node: NodeID, in group: ReplicaGroupID, at now: Instant) {
        if replicas.isLeader(of: group) { storage.fullPeers.record(node, in: group, at: now) }
    }

    /// Cuts a Raft message down to what this node's disk can take; nil if nothing is left.
    mutating func fitting(
        _ message: RaftMessage, from leader: NodeID, in group: ReplicaGroupID
    ) -> RaftMessage? {
        // A node whose disk hangs ignores a transfer of the leadership.
        if case .timeoutNow = message, !LeaderBalancer.mayTakeOver(storage.watch) { return nil }
        guard case .append(let request) = message, let refusal = refusalOfCommands(in: group),
            let shortened = storage.withoutCommands(request)
        else { return message }
        if refusal == .diskFull { sendSection(.noSpace, Bytes(), of: group, to: leader) }
        return shortened.entries.isEmpty ? nil : .append(shortened)
    }

    /// Offers this node's leaderships to other voters if it should not lead, for example because of
    /// its disk.
    mutating func offerLeaderships(at moment: Moment) {
        let (leaders, now) = (reconciler.read { $0.leaders }, moment.monotonic)
        reconcile(replicas.groups, by: { leaders.stepBack(in: $0, at: now) }, at: moment)
    }

    private mutating func sendSection(
        _ kind: PeerSection.Kind, _ body: Bytes, of group: ReplicaGroupID, to node: NodeID
    ) {
        peers.send(PeerSection(kind: kind, group: group, body: body), to: node, over: .consensus)
    }
}
