import Base
import HistoryStorage
import LogStorage
import Peering
import Placement
import Raft
import Replication
import Settings

/// How this node and its peers tell each other how far their logs reach, see `RollbackGuard`.
extension NodeInstance {
    /// How far the log is durable; its number is 0 until it has one.
    private var logMark: LogMark {
        LogMark(log: rollback.began.log, frame: storage.durableFrame)
    }

    /// A connection to the peer opened: the first section on it tells what this node remembers.
    mutating func peerConnected(_ node: NodeID, at moment: Moment) {
        guard peers.speaks(.rules, with: node) else { return rollback.peerIsSilent(node) }
        reportLog(to: node, at: moment)
    }

    /// Tells all peers, once a second.
    mutating func reportLogIfDue(at moment: Moment) {
        guard nextLogReport <= moment.monotonic else { return }
        nextLogReport = moment.monotonic + Self.logReportInterval
        for node in plan.nodes.map(\.id) where peers.speaks(.rules, with: node) {
            reportLog(to: node, at: moment)
        }
    }

    static var logReportInterval: Duration { .seconds(1) }

    private mutating func reportLog(to node: NodeID, at moment: Moment) {
        let report = LogReport(
            mark: logMark, began: rollback.began, hasActed: hasActed,
            ofReceiver: rollback.remembered(of: node),
            running: rollback.takesPart ? peers.runningProcesses(at: moment) : SortedMap())
        peers.send(
            PeerSection(
                kind: .logReport, group: GroupNumbers.coordination, body: report.encoded()),
            to: node, over: .consensus)
    }

    /// Whether this process may have voted or acknowledged entries.
    private var hasActed: Bool { rollback.takesPart && storage.hasRecorded }

    mutating func receive(_ report: LogReport, from node: NodeID, at moment: Moment) {
        guard let process = peers.process(of: node) else { return }
        if !rollback.takesPart { peers.trust(report.running, at: moment) }
        if report.hasActed { peers.confirm(node, at: moment) }
        rollback.receive(
            report, from: node, process, own: storage.incarnation, hasActed: hasActed,
            at: moment.monotonic)
    }

    mutating func carryOutRollback(at moment: Moment, into directives: inout [NodeDirective]) {
        let taken = rollback.takeDirectives()
        for directive in taken {
            switch directive {
            case .save(let marks): storage.save(marks)
            case .takePart: beginIfReady(at: moment)
            case .leaveLog(let mark, let node):
                directives.append(
                    .observe(.rolledBack(frame: rollback.began.frame, remembered: mark, by: node)))
                storage.leaveLog()
            case .foundRolledBack(let node, let mark):
                directives.append(
                    .observe(
                        .peerRolledBack(
                            node, remembered: mark, standsAside: rollback.phase == .standingAside)))
            }
        }
        rollback.reuse(taken)
    }

    /// The node takes part from now on.
    mutating func beginIfReady(at moment: Moment) {
        guard isReady else { return }
        history.begin(at: moment.monotonic)
        recoverCoordinationIfOrdered(at: moment)
        advanceTime(to: moment)
    }

    /// Removes the log that this node left, once it is a voter again wherever the tables want it.
    mutating func removeLeftFilesIfWhole() {
        guard storage.hasLeftFiles else { return }
        for group in plan.groups {
            guard let assignment = tables.assignments[group.id] else { return }
            guard assignment.voters.contains(plan.node) else { continue }
            guard let raft = replicas.raft(of: group.id),
                raft.configurationIndex <= raft.commitIndex,
                raft.configuration.isVoter(raft.identity.member)
            else { return }
        }
        storage.removeLeftFiles()
    }
}
