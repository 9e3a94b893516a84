import Base

/// Metrics about the whole cluster: its problems, the states of its nodes, and the work that is
/// left in moves of replicas and in splits.
extension Overview {
    /// All values of the metrics that describe the whole cluster. Their number does not grow with
    /// the cluster.
    public var metricSamples: [MetricSample] {
        func samples(_ metric: Metric, _ counts: [(String, Int)]) -> [MetricSample] {
            counts.map { MetricSample(metric, labels: [$0], value: $1) }
        }
        let critical = problems.filter { $0.severity == ProblemCode.Severity.critical.rawValue }
        let tooSlow = Set(problems.filter(\.isTooSlowToElect).map(\.node))
        var all: [MetricSample] = [
            MetricSample(.nodesTooSlow, value: tooSlow.count),
            MetricSample(.replicasToMove, value: replicasToMoveCount),
            MetricSample(.moveBytesLeft, value: moveBytesLeft),
        ]
        all += samples(.problems, Self.countsByCode(of: problems))
        all += samples(.criticalProblems, Self.countsByCode(of: critical))
        return all + samples(.nodes, nodesByState) + samples(.groupsChanging, changingGroups)
    }

    private static func countsByCode(of problems: [Problem]) -> [(String, Int)] {
        ProblemCode.allCases.map(\.rawValue).map { code in
            (code, problems.count { $0.code == code })
        }
    }

    private var nodesByState: [(String, Int)] {
        RosterNode.State.allCases.map { state in
            (state.rawValue, roster?.nodes.count { $0.state == state } ?? 0)
        }
    }

    /// How many replica groups are moving to other nodes, and how many are being split.
    private var changingGroups: [(String, Int)] {
        let parentsCount = roster?.groups.count { !$0.successors.isEmpty } ?? 0
        return [("move", moving.count), ("split", parentsCount)]
    }

    /// The replicas that are still on nodes which are leaving the cluster.
    private var replicasToMoveCount: Int {
        (roster?.nodes ?? []).filter { $0.state == .leaving }.reduce(0) { $0 + $1.replicas.count }
    }

    /// The bytes that the new replicas of moving groups still lack, compared with their leaders.
    private var moveBytesLeft: UInt64 {
        moving.reduce(0) { sum, group in
            let whole = bytes(of: group.group, on: group.leader)
            return group.assigned.filter { !group.voters.contains($0) }.reduce(sum) {
                $0 &+ (whole - min(whole, bytes(of: group.group, on: $1)))
            }
        }
    }

    /// The replica groups whose voters are not yet on the nodes that are assigned to them.
    private var moving: [RosterGroup] {
        (roster?.groups ?? []).filter { !$0.voters.isEmpty && $0.voters != $0.assigned }
    }

    private func bytes(of group: ReplicaGroupID, on node: NodeID?) -> UInt64 {
        let holdings = survey.reports.first { $0.node.node == node }?.holdings
        return holdings?.replicas.first { $0.group == group }?.bytes ?? 0
    }
}
