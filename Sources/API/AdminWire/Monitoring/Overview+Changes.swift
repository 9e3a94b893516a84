import Base

/// How much of the cluster's changes is left, in numbers.
extension Overview {
    public var nodesByState: [(String, Int)] {
        RosterNode.State.allCases.map { state in
            (state.rawValue, roster?.nodes.count { $0.state == state } ?? 0)
        }
    }

    public var changingGroups: [(String, Int)] {
        let parentsCount = roster?.groups.count { !$0.successors.isEmpty } ?? 0
        return [("move", moving.count), ("split", parentsCount)]
    }

    public var replicasToMoveCount: Int {
        (roster?.nodes ?? []).filter { $0.state == .leaving }.reduce(0) { $0 + $1.replicas.count }
    }

    /// What the leaders of moving groups have, and their new replicas have not.
    public var moveBytesLeft: UInt64 {
        moving.reduce(0) { sum, group in
            let whole = bytes(of: group.group, on: group.leader)
            return group.assigned.filter { !group.voters.contains($0) }.reduce(sum) {
                $0 &+ (whole - min(whole, bytes(of: group.group, on: $1)))
            }
        }
    }

    private var moving: [RosterGroup] {
        (roster?.groups ?? []).filter { !$0.voters.isEmpty && $0.voters != $0.assigned }
    }

    private func bytes(of group: ReplicaGroupID, on node: NodeID?) -> UInt64 {
        let holdings = survey.reports.first { $0.node.node == node }?.holdings
        return holdings?.replicas.first { $0.group == group }?.bytes ?? 0
    }
}
