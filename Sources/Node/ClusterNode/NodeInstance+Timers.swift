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
import Placement
import Replication
import Settings

/// What a node does because time passes.
///
/// A step whose deadline was forgotten would go unnoticed: the next heartbeat would run it, late.
/// So a deadline and its step are one entry of one list. Whenever any deadline has come, all steps
/// run in the order of the list, and each looks for itself at what is due.
extension NodeInstance {
    /// Is called with each entry of the list.
    private typealias Timer = (
        _ name: StaticString, _ deadline: (borrowing NodeInstance) -> Instant?,
        _ step: (inout NodeInstance, Moment) -> Void
    ) -> Void

    /// The earliest moment at which time alone changes something.
    public var nextDeadline: Instant? {
        var earliest: Instant?
        Self.forEachTimer { _, deadline, _ in
            earliest = Instant.earliest(earliest, deadline(self))
        }
        return earliest
    }

    /// The next deadline of each timer, as text for debugging.
    public var deadlines: String {
        var parts: [String] = []
        Self.forEachTimer { name, deadline, _ in
            if let next = deadline(self) { parts.append("\(name) \(next)") }
        }
        return parts.joined(separator: ", ")
    }

    mutating func advanceTime(to moment: Moment) {
        let isMaintenanceDue = storage.watch.nextCheck <= moment.monotonic
        Self.forEachTimer { _, _, step in step(&self, moment) }
        if isMaintenanceDue { runMaintenance(at: moment) }
        leaveIfDue(at: moment)
    }

    /// Runs once a second, with the check of the `DiskWatch`, so it needs no wake-up of its own. It
    /// does not wait for a new measurement of the free disk space, which may fail or hang.
    private mutating func runMaintenance(at moment: Moment) {
        maintainHistory(at: moment.monotonic)
        startSweepsAndRepairs(at: moment)
        beginSplitTrialIfDue()
        maintainBucket(at: moment)
        reportPurgeIfFinished()
    }

    // MARK: The list

    @inline(__always) private static func forEachTimer(_ timer: Timer) {
        forEachTimerOfDiskAndPeers(timer)
        forEachTimerOfRequests(timer)
        forEachTimerOfOperations(timer)
        forEachTimerWithoutStep(timer)
    }

    @inline(__always) private static func forEachTimerOfDiskAndPeers(_ timer: Timer) {
        timer("disk", { $0.storage.watch.nextCheck }, { $0.watchDisk(at: $1) })
        timer("peers", { $0.peers.nextDeadline }, { $0.peers.timeDidAdvance(to: $1) })
        timer("rollback", { $0.rollback.nextDeadline }) { node, moment in
            node.rollback.timeDidAdvance(to: moment.monotonic)
        }
        // Ask to join the cluster, or look for a peer.
        timer("roster", { $0.rosterDeadline }, { $0.callIfNeeded(at: $1.monotonic) })
        timer("history", { $0.history.nextDeadline }) { node, moment in
            node.history.timeDidAdvance(to: moment.monotonic)
        }
        timer("backup", { $0.backup.nextDeadline }) { node, moment in
            node.backup.timeDidAdvance(to: moment.monotonic)
            // History files are not merged while a backup reads them. This is a flag and not an
            // argument, because almost every event of the store may begin a merge.
            node.history.isMergingPaused = node.backup.isOpen
        }
        timer("log report", { $0.rollback.nextReport }, { $0.sendLogReports(at: $1) })
        // These pieces of snapshots wait for disk space, and not for a time.
        timer("received pieces", { _ in nil }) { node, moment in
            for piece in node.storage.takePiecesThatFit() {
                node.drive(piece.group, piece.event, at: moment)
            }
        }
        timer("replicas", { $0.takesPart ? $0.replicas.nextDeadline : nil }) { node, moment in
            for group in node.replicas.takeDueGroups(at: moment.monotonic) {
                node.drive(group, .timeAdvanced, at: moment)
            }
        }
    }

    @inline(__always) private static func forEachTimerOfRequests(_ timer: Timer) {
        timer("router", { $0.router.nextDeadline }, { $0.router.timeDidAdvance(to: $1.monotonic) })
        timer("gateway", { node in node.gateway.read { $0.nextDeadline } }) { node, moment in
            node.gateway.call { $0.timeDidAdvance(to: moment, into: &$1) }
        }
        timer("coordination", { $0.treeDeadline }, { $0.coordinationTimeDidAdvance(at: $1) })
        timer("chat requests", { $0.chatRequests.nextDeadline }) { node, moment in
            node.chatRequests.timeDidAdvance(to: moment.monotonic)
        }
        timer("blocks", { $0.blockChecks.nextDeadline }) { node, moment in
            node.release(node.blockChecks.takeLate(at: moment.monotonic), at: moment)
        }
        timer("hooks", { $0.hooks.nextDeadline }, { $0.advanceHooks(to: $1) })
        timer("account requests", { $0.accountRequests.nextDeadline }) { node, moment in
            node.accountRequests.timeDidAdvance(to: moment.monotonic, node.tables.accounts)
        }
        timer("outbox", { $0.outboxes.nextDeadline }) { node, moment in
            node.outboxes.timeDidAdvance(to: moment.monotonic)
        }
        timer("cross-partition commands", { $0.crossPartitionDispatcher.nextDeadline }) {
            $0.crossPartitionDispatcher.timeDidAdvance(to: $1.monotonic)
        }
        timer("revocations", { $0.revocationsDeadline }, { $0.revocationsTimeDidAdvance(at: $1) })
    }

    @inline(__always) private static func forEachTimerOfOperations(_ timer: Timer) {
        // The check of the disk wakes the node each second, which is often enough for a warning.
        timer("clock", { _ in nil }) { node, moment in
            guard let milliseconds = node.peers.clockDeviation(at: moment) else { return }
            node.observations.append(.clockOff(milliseconds: milliseconds))
        }
        timer("leaderships", { $0.leadershipsDeadline }, { $0.reconcileGroups(at: $1) })
        timer("changes", { node in node.reconciler.read { $0.changes.nextDeadline } }) {
            node, moment in
            let now = moment.monotonic
            node.answerOperators(node.reconciler.call { $0.changes.timeDidAdvance(to: now) })
        }
        timer("tree reads", { $0.treeReads.nextDeadline }, { $0.expireTreeReads(at: $1.monotonic) })
        timer("gatherings", { $0.gatheringsDeadline }, { $0.endLateGatherings(at: $1) })
        timer("admin", { node in node.admin.read { $0.nextDeadline } }) { node, moment in
            node.admin.call { $0.timeDidAdvance(to: moment.monotonic) }
        }
        // This passes on the node's state, so nothing is due at a certain time.
        timer("readiness", { _ in nil }, { node, _ in node.tellGatewayReadiness() })
        timer("delivery", { $0.delivery.nextDeadline }, { $0.renewSubscriptions(at: $1.monotonic) })
    }

    /// These deadlines only wake the node, because their work also follows each event.
    @inline(__always) private static func forEachTimerWithoutStep(_ timer: Timer) {
        // `checkClocks` fences the node before any other work.
        timer("fence", { $0.fenceDeadline }, { _, _ in })
        // `endTurn` sends the pieces of snapshots, and proposes requests.
        timer("snapshots", { $0.replicas.nextPieceDeadline }, { _, _ in })
        timer("requests", { $0.requestsDeadline }, { _, _ in })
        // `leaveIfDue` and `endStopIfDue` come after all other work.
        timer("stop", { $0.nextStopDeadline }, { _, _ in })
    }

    // MARK: Deadlines with conditions

    @inline(__always) private var rosterDeadline: Instant? {
        stopping == nil ? roster.read { $0.nextDeadline } : nil
    }

    /// The deadlines of the coordination service, the node's own session and the controller. They
    /// have none without a replica of the tree.
    @inline(__always) private var treeDeadline: Instant? {
        guard takesPart, replicas.hasTree else { return nil }
        let planning: Instant? = controller?.read { $0.nextDeadline }
        return Instant.earliest(
            coordination?.nextDeadline, coordination?.session.nextDeadline, planning)
    }

    @inline(__always) private var revocationsDeadline: Instant? {
        // `plan.membershipGroup` would copy the whole plan in each iteration of the event loop.
        guard isConfirmed, plan.groups.contains(where: { $0.kind == .membership }) else {
            return nil
        }
        return revocations.nextDeadline
    }

    @inline(__always) private var leadershipsDeadline: Instant? {
        isRunning ? reconciler.read { $0.nextCheck } : nil
    }

    @inline(__always) private var gatheringsDeadline: Instant? {
        monitor.read { Instant.earliest($0.gatherings.nextDeadline, $0.scrapes.nextDeadline) }
    }

    @inline(__always) private var fenceDeadline: Instant? {
        guard !isFenced else { return nil }
        return Fence.deadline(confirmedUntil: coordination?.session.confirmedUntil)
    }

    /// An answer at the end of an iteration may have led to another request, which needs another
    /// iteration at once. An overloaded replica would only refuse it again, so that request waits
    /// for the next event or heartbeat.
    @inline(__always) private var requestsDeadline: Instant? {
        guard replicas.isAsked, !replicas.isOverloaded, takesPart else { return nil }
        return Instant(nanoseconds: 0)
    }
}
