import Admin
public import Base
public import Controller
public import CoordinationService
public import CrossGroup
public import Gateway
public import HistoryStorage
public import Hooks
public import LogStorage
public import NodeRoster
public import Peering
public import Raft
public import ZooKeeperWire

/// What happened on a node, for operators. Only the shell prints.
public enum Observation: Hashable, Sendable {
    case started(NodeID, Incarnation, ClusterID)
    /// The node has learnt a part of the cluster id that it lacked, such as the nonce.
    case identified(ClusterID)
    /// A write that a crash had interrupted was cut from the end of the log.
    case tornTailCut(FileName, offset: Int)
    /// The system refused to read a file, or a part of it.
    case unreadable(FileName, ReadFailure)
    /// What the disk held of a group when the node started.
    case recovered(ReplicaGroupID, term: Term, snapshot: LogIndex?, last: LogIndex)
    case raft(ReplicaGroupID, RaftObservation)
    case peering(PeeringObservation)
    case roster(RosterObservation)
    case history(HistoryObservation)
    /// The group lost its majority for good and goes on from this node's replica alone. What was
    /// committed after `last` is lost.
    case groupRecovered(ReplicaGroupID, commit: LogIndex, last: LogIndex)
    /// An order to recover the group names another term than the replica has: it was carried out
    /// before, or is a mistake.
    case recoveryIgnored(ReplicaGroupID, Term)
    /// An order to recover the group is not carried out, because the group has its majority.
    case recoveryRefused(ReplicaGroupID, leader: NodeID)
    /// The replica takes no part in its group, because of `--halt`.
    case replicaHalted(ReplicaGroupID, at: LogIndex)
    /// `--halt` names no entry that this node could still apply.
    case haltIgnored(ReplicaGroupID, at: LogIndex)
    /// A snapshot has been saved to the disk.
    case snapshotKept(ReplicaGroupID, LogIndex, bytes: Int)
    /// The disk has no space for a snapshot. It is made when there is.
    case snapshotPostponed(ReplicaGroupID, bytes: Int)
    /// This node was asked for a new replica, for which its disk has too little space.
    case replicaDeclined(ReplicaGroupID)
    /// `scarceInodes` are the free inodes, if they are too few.
    case spaceChanged(SpaceLevel, freeBytes: Int, scarceInodes: Int? = nil)
    case disk(DiskObservation)
    case snapshotRefused(ReplicaGroupID, from: NodeID, DecodeFailure)
    /// A peer's message does not decode, and was dropped.
    case nonsense(from: NodeID, what: String)
    /// An answer of the group's leader does not decode, so the request has failed.
    case answerUndecodable(ReplicaGroupID, DecodeFailure)
    /// This node's wall clock is more than 5 s off the time on which the nodes agree.
    case clockOff(milliseconds: Int64)
    /// A chat's message group rejects a change of its members. The change is tried again.
    case outboxStuck(ChatID, version: UInt64, what: String)
    case bucket(ReplicaGroupID, BucketEvent)
    /// This node has a new, empty replica.
    case replicaCreated(ReplicaGroupID, ReplicaID)
    /// The group goes on without this node.
    case replicaRemoved(ReplicaGroupID, ReplicaID)
    case groupEnded(GroupEnd)
    /// This node has made the replica of a successor from its parent's state at that index.
    case successorBegan(ReplicaGroupID, at: LogIndex)
    /// Bytes on the disk are not what was written. Replicas that may have forgotten something got
    /// new ids, and their groups add them again by themselves.
    case damaged(LogDamage)
    /// The disk was rolled back to an older copy: peers remember more of this node's log than the
    /// disk has, whose last synced batch of records has the number `frame`. So the node keeps the
    /// old files unused, and starts again with new replicas.
    case rolledBack(frame: UInt64, RollbackVerdict)
    /// The disk was rolled back, but some groups may have no majority without this log. So the node
    /// keeps the log, and takes no part in its groups for now.
    case logHeldBack(RollbackVerdict)
    /// The node uses a rolled-back log, as an operator has ordered.
    case logKept
    /// A peer has voted or stored entries with a rolled-back disk. `standsAside` says that this
    /// node therefore takes no part in its groups.
    case peerRolledBack(NodeID, remembered: LogMark, standsAside: Bool)
    case coordination(CoordinationServiceObservation)
    case gateway(GatewayObservation)
    case hook(String, ReplicaGroupID, HookObservation)
    /// What the cluster's controller, on this node, noticed.
    case controller(ControllerObservation)
    /// The controller proposed a change of the tables.
    case controllerChanges(ControllerChange.Reason)
    /// A table that cannot be decoded; its last good version stays in force.
    case tableUndecodable(ZnodePath, DecodeFailure)
    /// The node has adopted a new ring, in which it has this many arcs.
    case ringFollowed(RingEpoch, arcsHere: Int)
    /// The cluster writes this format from now on.
    case formatFollowed(ClusterFormat)
    /// The cluster writes a format that this program does not read, so the node rejects clients.
    case formatUnknown(ClusterFormat, supported: ClosedRange<ClusterFormat>)
    /// The cluster's format is too old for this program to serve clients, and something prevents
    /// the automatic upgrade.
    case upgradeAwaited(ClusterFormat, advice: String)
    /// The configuration file has another value for a limit than the cluster. The cluster's value,
    /// which comes last here, counts.
    case limitIgnored(String, file: Int64, Int64)
    /// The group's log time was this far ahead of its voters' clocks, and has been set back.
    case logTimeCorrected(ReplicaGroupID, milliseconds: Int64)
    /// The group follows rules that this program does not know: its replica here has stopped.
    case rulesUnknown(ReplicaGroupID, at: LogIndex, DecodeFailure)
    /// Clients are rejected until the node knows again that it is registered.
    case fenced
    case unfenced
    case stopping
    case audit(AuditedChange)
}

extension Observation: Loggable {
    public var logLine: LogLine {
        switch self {
        case .raft(let group, let observation): observation.logLine.of(group)
        case .peering(let observation): observation.logLine
        case .roster(let observation): observation.logLine
        case .history(let observation): observation.logLine
        case .coordination(let observation): observation.logLine.of("coordination")
        case .gateway(let observation): observation.logLine
        case .controller(let observation): observation.logLine.of("controller")
        case .controllerChanges(let reason): reason.logLine.of("controller")
        case .hook(let name, let group, let observation):
            observation.logLine(ofHook: name).of(group)
        case .bucket(let group, let event): event.logLine.of(group)
        case .audit(let change): change.logLine
        case .started(let node, let incarnation, let id):
            .info(
                "node.started",
                "started, incarnation \(incarnation.digits), as \(node) with the cluster id \(id)",
                .incarnation(incarnation))
        case .identified(let id): .info("node.adopted_cluster_id", "the cluster id is \(id)")
        case .stopping: .info("node.started_shutdown", "shutting down")
        case .fenced:
            .warn("node.fenced", "fenced: registration not confirmed, rejecting clients")
        case .unfenced: .info("node.unfenced", "registration confirmed, accepting clients")
        case .ringFollowed(let epoch, let arcs):
            .info(
                "node.adopted_ring", "adopted ring epoch \(epoch.digits), \(arcs) arcs are here",
                .epoch(epoch), .count(arcs))
        case .clockOff(let milliseconds): Self.clockLine(milliseconds)
        case .tableUndecodable(let path, let failure):
            .error(
                "node.failed_decoding",
                "cannot decode \(LogLine.foreign(path)), its last good version stays in force:"
                    + " \(failure)", .znode(LogLine.foreign(path)), .reason("\(failure)"))
        case .answerUndecodable(let group, let failure):
            .error(
                "node.failed_decoding_answer",
                "cannot decode an answer of the leader, which may run another version: \(failure)",
                .reason("\(failure)")
            ).of(group).oncePerMinute
        case .outboxStuck(let chat, let version, let what):
            Self.stuckLine(chat, version, LogLine.foreign(what))
        case .nonsense(let node, let what):
            .warn(
                "peering.dropped_malformed_message",
                "dropped malformed message from \(node): \(LogLine.foreign(what))", .peer(node),
                .reason(LogLine.foreign(what))
            ).oncePerMinute
        case .replicaCreated(let group, let replica):
            .info("replication.created_replica", "created replica \(replica)", .replica(replica))
                .of(group)
        case .replicaRemoved(let group, let replica):
            .info("replication.removed_replica", "removed replica \(replica)", .replica(replica))
                .of(group)
        case .groupEnded(let end):
            .info(
                "replication.group_ended",
                "ended at \(end.index); its successors are "
                    + end.successors.map { "\($0.group)" }.joined(separator: " and ")
            ).of(end.parent.group)
        case .successorBegan(let group, let index):
            .info("replication.began_successor", "began with its parent's state at \(index)")
                .of(group)
        case .snapshotKept(let group, let index, let bytes):
            .info(
                "replication.saved_snapshot",
                "saved snapshot at index \(index.digits), \(bytes) bytes", .index(index),
                .bytes(bytes)
            ).of(group)
        case .groupRecovered(let group, let commit, let last):
            .warn(
                "replication.recovered_group",
                "recovering the group from this replica alone: known to be committed up to index"
                    + " \(commit.digits), the log ends at \(last.digits)", .index(last)
            ).of(group)
        case .replicaHalted(let group, let index): Self.haltedLine(index).of(group)
        case .haltIgnored(let group, let index): Self.ignoredHaltLine(index).of(group)
        case .recoveryIgnored(let group, let term):
            .warn(
                "replication.ignored_recovery",
                "not recovered: the replica is at term \(term.digits), but"
                    + " --recover-coordination names another term",
                .term(term)
            ).of(group)
        case .recoveryRefused(let group, let leader):
            .warn(
                "replication.refused_recovery",
                "not recovered: \(leader) leads the group, so it has its majority", .peer(leader)
            ).of(group)
        case .snapshotPostponed(let group, let bytes):
            .warn(
                "storage.postponed_snapshot",
                "postponed a snapshot of \(bytes) bytes: no space on the disk", .bytes(bytes)
            ).of(group).oncePerMinute
        case .replicaDeclined(let group):
            .warn(
                "replication.declined_replica", "created no replica: little space on the disk"
            ).of(group).oncePerMinute
        case .spaceChanged(let level, let free, let inodes): Self.spaceLine(level, free, inodes)
        case .disk(let observation): observation.logLine
        case .snapshotRefused(let group, let node, let failure):
            .warn(
                "replication.rejected_snapshot", "rejected snapshot from \(node): \(failure)",
                .peer(node), .reason("\(failure)")
            ).of(group).oncePerMinute
        case .recovered(let group, let term, let snapshot, let last):
            Self.recoveryLine(term, snapshot, last).of(group)
        case .tornTailCut(let file, let offset): Self.tornTailLine(file, offset)
        case .rolledBack(let frame, let verdict): Self.rollbackLine(frame, verdict)
        case .logHeldBack(let verdict):
            .error("storage.held_back_log", verdict.explanation, .peer(verdict.witness))
        case .logKept:
            .warn("storage.kept_log", "using this log as ordered, although peers remember more")
        case .peerRolledBack(let node, let mark, let standsAside):
            Self.peerRollbackLine(node, mark, standsAside)
        case .unreadable(let file, let failure): Self.unreadableLine(file, failure)
        case .damaged(let damage): Self.damageLine(damage)
        case .formatFollowed(let format):
            .info(
                "node.adopted_format", "the cluster writes format \(format.digits) now",
                .format(format))
        case .upgradeAwaited(let format, let advice):
            .warn("node.awaited_upgrade", advice, .format(format))
        case .formatUnknown(let format, let supported):
            .error(
                "node.rejected_format",
                "the cluster writes format \(format.digits), this program reads \(supported.text):"
                    + " install a newer program; rejecting clients", .format(format))
        case .limitIgnored(let key, let file, let value):
            .warn(
                "node.ignored_limit",
                "\(key) is \(file) in the configuration file, which does not count: it is \(value)"
                    + " in the cluster, change it with \"clusterctl set\"", .setting(key),
                .value(value))
        case .logTimeCorrected(let group, let milliseconds):
            .warn(
                "replication.corrected_log_time",
                "log time was \(milliseconds) ms ahead of the clocks and has been set back",
                .milliseconds(milliseconds)
            ).of(group)
        case .rulesUnknown(let group, let index, let failure):
            .error(
                "replication.stopped_at_unknown_rules",
                "stopped at index \(index.digits), install a newer program: \(failure)",
                .index(index), .reason("\(failure)")
            ).of(group)
        }
    }

    private static func haltedLine(_ index: LogIndex) -> LogLine {
        .warn(
            "replication.halted_replica",
            "halted at index \(index.digits): the replica takes no part in its group",
            .index(index))
    }

    private static func ignoredHaltLine(_ index: LogIndex) -> LogLine {
        .warn(
            "replication.ignored_halt",
            "not halted: this node has no command to apply at index \(index.digits), or the group"
                + " is in a later era, so --halt does nothing", .index(index))
    }

    private static func clockLine(_ ahead: Int64) -> LogLine {
        let direction = ahead < 0 ? "behind" : "ahead of"
        return .error(
            "node.detected_clock_offset",
            "this clock is \(ahead.magnitude) ms \(direction) the cluster's time: check the time"
                + " service", .milliseconds(ahead))
    }

    private static func stuckLine(_ chat: ChatID, _ version: UInt64, _ what: String) -> LogLine {
        .warn(
            "membership.failed_change",
            "\(chat) rejected membership change \(version), trying again: \(what)", .chat(chat),
            .reason(what)
        ).oncePerMinute
    }

    // MARK: Disk

    private static func rollbackLine(_ frame: UInt64, _ verdict: RollbackVerdict) -> LogLine {
        let (node, mark) = (verdict.witness, verdict.remembered)
        return .error(
            "storage.detected_rollback",
            "the disk was rolled back: it has frame \(frame), \(node) remembers \(mark). Left the old"
                + " files under the number \(verdict.number), starting again with new replicas",
            .peer(node), .reason("frame \(frame), remembered \(mark)"))
    }

    private static func peerRollbackLine(
        _ node: NodeID, _ mark: LogMark, _ standsAside: Bool
    ) -> LogLine {
        let consequence =
            standsAside
            ? ". This node may be the only one with what was forgotten, so it takes no part. To"
                + " give that up and follow the cluster, move its data directory away: see"
                + " disk-copies.md in the manual"
            : ""
        return .error(
            "storage.detected_peer_rollback",
            "\(node) has taken part with an older copy of its disk: this node remembers \(mark)"
                + consequence, .peer(node), .reason("remembered \(mark)")
        ).oncePerMinute
    }

    private static func spaceLine(_ level: SpaceLevel, _ free: Int, _ inodes: Int?) -> LogLine {
        let advice =
            inodes.map { "\($0) inodes and \(free) bytes are free on the disk: remove files" }
            ?? "\(free) bytes are free on the disk: make space"
        let fields: [LogField] = [.bytes(free)] + (inodes.map { [.count($0)] } ?? [])
        return switch level {
        case .ample:
            .info(
                "storage.regained_space", "the disk has space again, \(free) bytes are free",
                .bytes(free))
        case .low:
            LogLine(
                .warn, "storage.detected_low_space",
                "\(advice); offering leaderships to other nodes, taking no new replicas", fields)
        case .full:
            LogLine(
                .error, "storage.stopped_writes", "\(advice); rejecting writes, serving reads",
                fields)
        }
    }

    private static func recoveryLine(
        _ term: Term, _ snapshot: LogIndex?, _ last: LogIndex
    ) -> LogLine {
        let saved = snapshot.map { "snapshot at index \($0.digits), " } ?? ""
        return .info(
            "storage.recovered_group",
            "recovered at term \(term.digits): \(saved)log up to index \(last.digits)", .term(term),
            .index(last))
    }

    private static func tornTailLine(_ file: FileName, _ offset: Int) -> LogLine {
        .info(
            "storage.truncated_torn_write",
            "removed an incomplete write from \(file) at offset \(offset)", .file(file.text),
            .offset(offset))
    }

    private static func unreadableLine(_ file: FileName, _ failure: ReadFailure) -> LogLine {
        .error(
            "storage.failed_read",
            "cannot read \(file) at offset \(failure.offset), error \(failure.code): check the"
                + " disk",
            .file(file.text), .offset(failure.offset), .reason("error \(failure.code)"))
    }

    private static func damageLine(_ damage: LogDamage) -> LogLine {
        let groups = damage.affected.map { "\($0)" }.joined(separator: ", ")
        return .error(
            "storage.detected_damage",
            "\(damage.file) is damaged at offset \(damage.offset): \(damage.what); check the disk"
                + (groups.isEmpty ? "" : "; created new replicas of \(groups)"),
            .file(damage.file.text), .offset(damage.offset), .reason(damage.what))
    }
}

extension Recovery {
    /// What a node says about its disk when it starts.
    func observations(on node: NodeID, of id: ClusterID) -> [Observation] {
        var observations: [Observation] = [.started(node, log.incarnation, id)]
        if let tornTail {
            observations.append(.tornTailCut(tornTail.segment, offset: tornTail.offset))
        }
        for (group, recovered) in groups {
            let snapshot = recovered.snapshot?.index
            let last = recovered.entries.last?.index ?? snapshot ?? .zero
            observations.append(
                .recovered(group, term: recovered.term, snapshot: snapshot, last: last))
        }
        return observations + damage.map(Observation.damaged)
    }
}

extension RollbackVerdict {
    /// The text for the log and for `clusterctl problems`. It names the operator's two choices.
    var explanation: String {
        "takes no part, since \(witness) remembers more of its log than its disk has. It keeps the"
            + " log until each of its groups has a majority without it. If \(witness) is right and"
            + " that majority is lost, recover g0 and then the others from \(witness). If"
            + " \(witness) is wrong, stop it, and start this node with --keep-log \(number)"
    }
}
