import AdminWire
import Base
import ClusterNode
import FaultTesting
import Peering
import Placement
import Raft
import Settings

/// What the checkers of this folder remember.
struct SafetyLedger: Sendable {
    var nextStatus = WorldTime.start
    /// When each group was last seen with a leader.
    var ledAt = SortedMap<ReplicaGroupID, WorldTime>()
    /// The replicas whose logs were set aside.
    var leftReplicas = SortedMap<ReplicaGroupID, [RaftMember]>()
}

/// Checks during the run.
///
/// - *GreenSurvives*: each group keeps a majority without any one node, host or zone that `status`
///   does not name. With exit status 0, each group has a leader.
/// - *OperatorIsTold*: a group without a leader for 10 s is a critical problem.
/// - *MajorityKeepsLogs*: the logs of a majority of a group's voters are never set aside.
/// - *LivesStayApart*: no node sends anything over a link to a node of another cluster.
///
/// The checkers take the true voters from the running leaders, and use none of the product's
/// arithmetic on failure domains (nodes, hosts and zones).
extension SimulatedCluster {
    private static let outageMaximum = 10 * Nanoseconds.second

    /// Asks for the status once a second. A large cluster is asked less often, since the cost grows
    /// with the square of its size.
    mutating func checkStatusIfDue() {
        guard safety.nextStatus <= now, !isRestored || plan.has(.wipeGroup) else { return }
        safety.nextStatus = now.advanced(by: Int64(1 + nodes.count / 10) * Nanoseconds.second)
        let standing = Standing(of: &self)
        checkOutages(standing)
        // `clusterctl` takes hosts and zones from the node list, which is outdated after a node has
        // moved until that node starts.
        guard isRosterCurrent else { return }
        count(standing.redundancy.isComplete && standing.mustNotFail.isEmpty ? .green : .notGreen)
        tally.count("GreenSurvives")
        for (domain, lost) in standing.leftOut where lost.contains(where: standing.running.contains)
        {
            guard let group = standing.groups(needing: lost).first else { continue }
            let voters = standing.configurations[group].map { "\($0)" } ?? ""
            return violations.append(
                Violation(
                    "GreenSurvives", "\(group) (\(voters)) needs \(domain); \(standing.summary)"))
        }
    }

    private mutating func checkOutages(_ standing: Standing) {
        for group in growth.groups.map(\.id) {
            // The nodes that answer may not know yet that a successor serves.
            let isKnown = standing.expectedGroups.contains(group) || !plan.grows
            let isDue = GroupFounding.isDue(
                group, commits: raft.commits, isClusterSlow: plan.hasWideRanges || plan.hasRegions)
            let mayExist =
                group == GroupNumbers.coordination
                || safety.ledAt[GroupNumbers.coordination] != nil && isDue
            guard standing.configurations[group] == nil, isKnown, mayExist,
                growth.ends[group] == nil, growth.assignments[group]?.parent == nil
            else {
                safety.ledAt[group] = now
                continue
            }
            if standing.redundancy.isComplete {
                violations.append(
                    Violation("GreenSurvives", "status 0, but \(group) has no leader"))
            }
            // The problem is demanded only if no node has started, stopped or been paused in that
            // time, because a process knows nothing of the time in which it did not run.
            let since = now.advanced(by: -Self.outageMaximum)
            guard safety.ledAt[group] ?? .start <= since, !standing.running.isEmpty,
                standing.running.allSatisfy({ nodes[$0.index].runsSince <= since }),
                nodes.allSatisfy({ $0.status == .running || $0.stoppedAt <= since })
            else { continue }
            count(.outagesTold)
            tally.count("OperatorIsTold")
            guard !standing.tellsOfOutage(of: group) else { continue }
            violations.append(
                Violation("OperatorIsTold", "\(group) has had no leader: \(standing.summary)"))
        }
    }

    /// Checks *MajorityKeepsLogs*. Call it when the node is about to set its log aside.
    mutating func checkLeftLog(of node: Int) {
        var groups: [ReplicaGroupID] = []
        for (group, member) in replicasWithData(on: node) {
            safety.leftReplicas[group, default: []].append(member)
            groups.append(group)
        }
        for group in groups {
            let replicas = nodes.compactMap { $0.process.first?.consensus(of: group) }
            let newest = replicas.max { ($0.term, $0.lastIndex) < ($1.term, $1.lastIndex) }
            let voters = newest?.configuration.voters ?? []
            let left = voters.filter { safety.leftReplicas[group]?.contains($0) == true }
            tally.count("MajorityKeepsLogs")
            guard 2 * left.count > voters.count else { continue }
            violations.append(
                Violation("MajorityKeepsLogs", "\(left) of \(voters) have left \(group)"))
        }
    }

    private mutating func replicasWithData(on node: Int) -> [(ReplicaGroupID, RaftMember)] {
        var found: [(ReplicaGroupID, RaftMember)] = []
        nodes[node].forEachReplica {
            if $0.lastIndex > .zero { found.append(($0.group, $0.identity.member)) }
        }
        return found
    }

    /// Checks *LivesStayApart*. Call it for each frame that a node sends. It ignores a link that
    /// still leads to an ended process, from before the other node got its present disk.
    mutating func checkClustersStayApart(
        sending frame: Bytes, from node: Int, over connection: ConnectionID
    ) {
        guard isRestored, let end = network.otherEnd(than: endpoint(node, connection)),
            case .node(let other) = end.place, isCurrentProcess(other, end.processNumber),
            nodes[node].isOfOtherCluster != nodes[other].isOfOtherCluster
        else { return }
        tally.count("LivesStayApart")
        guard let section = sections(in: frame).first else { return }
        violations.append(
            Violation("LivesStayApart", "n\(node + 1) sends \(section.kind) to n\(other + 1)"))
    }

    /// *NodesJoinOrEnd*: names a node that has neither found its cluster nor ended.
    var strayNode: Violation? {
        guard plan.joinsFromSeeds,
            let node = nodes.first(where: { $0.mayRun && $0.process.first?.isRegistered != true })
        else { return nil }
        return Violation("NodesJoinOrEnd", "n\(node.index + 1) runs, and is not registered")
    }
}
