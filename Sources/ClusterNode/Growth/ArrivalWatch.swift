import Base
import HistoryStorage
import Placement

/// A replica that is on its way to this node.
struct IncomingReplica: Equatable, Sendable {
    let group: ReplicaGroupID
    /// Of the assignment that names this node.
    let epoch: UInt64
    /// Counts that differ whenever something has arrived.
    let progress: [UInt64]

    static func all(on node: borrowing NodeInstance) -> [IncomingReplica] {
        var found: [IncomingReplica] = []
        for (group, assignment) in node.tables.assignments
        where assignment.voters.contains(node.plan.node) {
            guard node.tables.voters[group]?.contains(node.plan.node) == false else { continue }
            // Files and snapshots count for all groups, because each may wait for those of another.
            let progress = [
                node.replicas.lastIndex(of: group).rawValue, node.history.counts.fetchedBytes,
                node.reconciler.arrivals.snapshotPartsCount,
            ]
            found.append(IncomingReplica(group: group, epoch: assignment.epoch, progress: progress))
        }
        return found
    }
}

/// Since when nothing has arrived for each replica that is on its way to this node.
struct ArrivalWatch: Sendable {
    /// The parts of snapshots that this process has taken.
    var snapshotPartsCount: UInt64 = 0
    private var known: [(replica: IncomingReplica, since: Instant)] = []

    /// Forgets all others.
    mutating func note(_ incoming: [IncomingReplica], at now: Instant) {
        known = incoming.map { [known] replica in
            known.first { $0.replica == replica } ?? (replica, now)
        }
    }

    func stalled(for timeout: Duration, at now: Instant) -> [(ReplicaGroupID, epoch: UInt64)] {
        known.filter { now - $0.since >= timeout }.map { ($0.replica.group, $0.replica.epoch) }
    }
}
