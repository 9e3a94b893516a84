import Settings
import Base
import ClusterNode
import FaultTesting
import Raft

/// The steps of a plan: faults at fixed times, on named nodes, and of any length.
extension Nemesis {
    /// These faults end processes, and keep their nodes down for the step's `seconds`.
    private static let ends: [NemesisKind] = [
        .killOne, .killLeader, .killSeveral, .killAll, .stayAway, .powerOffOne, .powerOffAll,
        .gracefulRestart,
    ]

    /// The `seconds` of the step that is being taken, in nanoseconds; nil if there are none.
    var stepLength: Int64? { step?.milliseconds.map { $0 * Nanoseconds.millisecond } }

    /// Takes a step of the plan.
    ///
    /// - Returns: false if the step's nodes do not exist now, as when a group has no leader.
    mutating func take(_ planned: PlanStep, _ cluster: inout SimulatedCluster) -> Bool {
        let (named, others) = (nodes(of: planned.on, cluster), nodes(of: planned.to, cluster))
        guard named?.isEmpty != true, others?.isEmpty != true else { return false }
        step = planned
        defer { step = nil }
        faults.append((cluster.now, planned))
        cluster.transcript.record(cluster.now, "step: \(planned.summary)")
        let kind = planned.isLogStall ? .logStall : planned.kind
        let victims = named ?? drawVictims(of: kind, sparing: others ?? [], cluster)
        if Self.ends.contains(kind) {
            for node in victims { end(node, by: kind, &cluster) }
        } else if kind == .partition, named != nil {
            cut(victims, from: cluster.nodes.indices.filter { !victims.contains($0) }, &cluster)
        } else if kind == .overload {
            orderOverload(at: named, &cluster)
        } else if kind == .partialPartition, let others {
            cut(victims, from: others, &cluster)
        } else if !follow(planned, on: victims, to: others, &cluster) {
            for node in victims { inject(kind, on: node, &cluster) }
            limitWaiting(of: kind, on: victims, &cluster)
        }
        return true
    }

    private mutating func end(_ node: Int, by kind: NemesisKind, _ cluster: inout SimulatedCluster)
    {
        let usual = kind == .stayAway ? 10 * Nanoseconds.second : 0
        cluster.nodes[node].awayUntil = cluster.now.advanced(by: stepLength ?? usual)
        if kind == .gracefulRestart { return cluster.notify(node, .shutdownRequested) }
        if let percent = step?.value, cluster.nodes[node].isUp {
            cluster.end(node, by: .kill)
            cluster.recordLine("n\(node + 1) loses \(percent) % of its unsynced data")
            return cluster.nodes[node].disk.losePower(lostPercent: percent, random: &random)
        }
        cluster.end(node, by: kind == .powerOffOne || kind == .powerOffAll ? .powerLoss : .kill)
    }

    private mutating func cut(_ left: [Int], from right: [Int], _ cluster: inout SimulatedCluster) {
        changeLinks(&cluster) { from, to, link in
            let isAcross = [(from, to), (to, from)].contains {
                left.contains($0) && right.contains($1)
            }
            if isAcross { link.isBlocked = true }
        }
    }

    private mutating func drawVictims(
        of kind: NemesisKind, sparing others: [Int], _ cluster: SimulatedCluster
    ) -> [Int] {
        let all: [Int] = random.shuffled(Array(cluster.nodes.indices))
        // Nodes that `to` names come last. They cannot be left out, because `to` may be "all".
        let order: [Int] = all.filter { !others.contains($0) } + all.filter(others.contains)
        if kind == .killAll || kind == .powerOffAll { return order }
        if kind == .killLeader, let leader = order.first(where: cluster.leaders.contains) {
            return [leader]
        }
        return Array(order.prefix(kind == .killSeveral ? 2 : 1))
    }

    private mutating func nodes(of target: PlanStep.Target?, _ cluster: SimulatedCluster) -> [Int]?
    {
        guard let target else { return nil }
        let order = random.shuffled(Array(cluster.nodes.indices))
        func voters(of group: ReplicaGroupID) -> [Int] {
            cluster.configurations[group]?.configuration.voters.map { Int($0.node.rawValue) - 1 }
                ?? []
        }
        switch target {
        case .nodes(let nodes): return nodes.map { Int($0.rawValue) - 1 }
        case .leader(let group): return Array(order.filter { cluster.leads($0, group) }.prefix(1))
        case .follower(let group):
            return Array(
                order.filter { voters(of: group).contains($0) && !cluster.leads($0, group) }
                    .prefix(1))
        case .minority:
            return order.reduce(into: []) { taken, node in
                let groups = cluster.growth.groups.map(\.id).map(voters)
                if groups.allSatisfy({ $0.count(where: (taken + [node]).contains) * 2 < $0.count })
                {
                    taken.append(node)
                }
            }
        case .all: return order
        }
    }
}
