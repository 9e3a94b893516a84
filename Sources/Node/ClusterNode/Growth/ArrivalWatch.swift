import Base
import Controller
import HistoryStorage
import NodeReplicas
import Placement
import Raft

/// A replica that is on its way to a node.
struct IncomingReplica: Equatable, Sendable {
    let group: ReplicaGroupID
    let target: NodeID
    /// The epoch (version) of the group's assignment, the table of wanted voters that names the
    /// target.
    let epoch: UInt64
    /// Counters that change whenever data has arrived for the replica.
    let progress: [UInt64]

    /// The replicas that are on their way to this node.
    static func all(on node: borrowing NodeInstance) -> [IncomingReplica] {
        var found: [IncomingReplica] = []
        for (group, assignment) in node.tables.assignments
        where assignment.voters.contains(node.plan.node) {
            guard node.tables.voters[group]?.contains(node.plan.node) == false else { continue }
            // Files and snapshots of any group count as progress, because one group's transfer may
            // be waiting behind another's.
            let progress = [
                node.replicas.lastIndex(of: group).rawValue, node.history.counts.fetchedBytes,
                node.reconciler.read { $0.arrivals.snapshotPiecesCount },
            ]
            found.append(
                IncomingReplica(
                    group: group, target: node.plan.node, epoch: assignment.epoch,
                    progress: progress))
        }
        return found
    }

    /// The replicas whose targets are behind in the coordination group, if this node leads it.
    ///
    /// A node whose log hangs stays registered, but it is fenced and cannot write into the tree
    /// that a move has stalled. So this leader reports the stall for it.
    static func toLaggingNodes(on node: borrowing NodeInstance) -> [IncomingReplica] {
        guard node.replicas.isLeader(of: GroupNumbers.coordination),
            let tree = node.replicas.raft(of: GroupNumbers.coordination)
        else { return [] }
        let lagging = tree.followers.filter { $0.match < tree.commitIndex }
        guard !lagging.isEmpty else { return [] }
        let voters = node.tables.voters
        let moving = node.tables.assignments.filter { voters[$0.key] != $0.value.voters }
        var found: [IncomingReplica] = []
        for follower in lagging {
            let target = follower.member.node
            for (group, assignment) in moving where assignment.voters.contains(target) {
                guard voters[group]?.contains(target) == false else { continue }
                found.append(
                    IncomingReplica(
                        group: group, target: target, epoch: assignment.epoch,
                        progress: [follower.match.rawValue]))
            }
        }
        return found
    }
}

/// Finds stalled replica moves: it remembers when each incoming replica last made progress.
struct ArrivalWatch: Sendable {
    /// The number of snapshot pieces that this process has accepted from leaders. A leader resends
    /// the last piece while the snapshot cannot be saved, and these duplicates do not count.
    var snapshotPiecesCount: UInt64 = 0
    private var known: [(replica: IncomingReplica, since: Instant)] = []

    /// Replaces the watched replicas by `incoming`. A replica whose counters have not changed keeps
    /// the time of its last progress.
    mutating func record(_ incoming: [IncomingReplica], at now: Instant) {
        known = incoming.map { [known] replica in
            known.first { $0.replica == replica } ?? (replica, now)
        }
    }

    func stalled(for timeout: Duration, at now: Instant) -> [(ReplicaGroupID, StalledMove)] {
        known.filter { now - $0.since >= timeout }.map {
            ($0.replica.group, StalledMove(to: $0.replica.target, epoch: $0.replica.epoch))
        }
    }
}
