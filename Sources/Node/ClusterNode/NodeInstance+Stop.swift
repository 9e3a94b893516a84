import Base
import Gateway
import NodeReplicas
import Replication
import Settings

/// A graceful stop: the node transfers its leaderships, asks its clients to leave, saves snapshots,
/// closes its ZooKeeper session and records that everything is durable.
///
/// It keeps a snapshot of each replica that has applied much since the last one: at once, and again
/// when the clients have left. The next start then applies only what came later. Nobody waits
/// longer than 10 s for these snapshots.
extension NodeInstance {
    mutating func beginStop(at moment: Moment, into directives: inout [NodeDirective]) {
        guard stopping == nil else { return }
        directives.append(.observe(.stopping))
        let now = moment.monotonic
        let hasClients = gateway.read { $0.counters.connections } > 0
        let drainTimeout = hasClients ? plan.settings.drainTimeout : .zero
        // Try to transfer every leadership, and wait only if some transfer has begun.
        let waits = ledGroups.count { transferToAnyVoter($0, at: moment) } > 0
        // A leadership transfer succeeds or fails within this time.
        let transferTimeout = plan.settings.replica.raft.electionTimeoutMinimum * 2
        gateway.call { $0.drain(at: moment, into: &$1) }
        stopping = Stopping(
            deadline: now + max(drainTimeout, gateway.read { $0.drainDuration }),
            transferDeadline: waits ? now + transferTimeout : now,
            snapshotDeadline: now + Stopping.snapshotTimeout)
        keepSnapshotsBeforeStop(at: moment)
        closeCoordinationClients(into: &directives)
        carryOutSession(coordination?.drainSession(at: now), at: moment)
    }

    /// When the present wait ends. The node first waits for its clients and its leadership
    /// transfers. Once `leaveDeadline` is set, it waits for its ZooKeeper session to close, and for
    /// snapshots.
    @inline(never) var nextStopDeadline: Instant? {
        guard let stopping, !stopping.isDone else { return nil }
        if let leaves = stopping.leaveDeadline {
            return replicas.areKeepingSnapshots ? max(leaves, stopping.snapshotDeadline) : leaves
        }
        // Wait for transfers only while this node leads a group that has another voter.
        return LeaderBalancer.hasSuccessor(in: replicas)
            ? max(stopping.deadline, stopping.transferDeadline) : stopping.deadline
    }

    /// Has the replicas save snapshots, so that the next start has little of the log to replay. It
    /// does not if the disk is short of space.
    private mutating func keepSnapshotsBeforeStop(at moment: Moment) {
        guard takesPart, storage.level == .ample else { return }
        for group in replicas.groups { drive(group, .stopBegan, at: moment) }
    }

    /// Ends the node's registration once the clients have left, or have had the time to.
    mutating func leaveIfDue(at moment: Moment) {
        guard let stopping, stopping.leaveDeadline == nil, let deadline = nextStopDeadline,
            deadline <= moment.monotonic
        else { return }
        self.stopping?.leaveDeadline = moment.monotonic + Stopping.leaveTimeout
        // Save snapshots again, because the groups have applied more entries meanwhile.
        keepSnapshotsBeforeStop(at: moment)
        carryOutSession(coordination?.endSession(at: moment.monotonic), at: moment)
    }

    mutating func endStopIfDue(at moment: Moment, into directives: inout [NodeDirective]) {
        guard let stopping, !stopping.isDone, let deadline = stopping.leaveDeadline,
            hasLeft || deadline <= moment.monotonic,
            !replicas.areKeepingSnapshots || stopping.snapshotDeadline <= moment.monotonic
        else { return }
        self.stopping?.isDone = true
        storage.confirm()
        carryOutStorage(at: moment, into: &directives)
        directives.append(.finished)
    }
}
