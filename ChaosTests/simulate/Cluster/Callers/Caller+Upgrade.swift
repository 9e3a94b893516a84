import AdminWire
import Base
import ClusterNode
import FaultTesting
import HTTPWire

/// A rolling upgrade of a cluster that `ClusterBlueprint` has begun in the previous format. Faults
/// and the workload go on meanwhile. To stand in for the previous release, a node runs the present
/// code with fewer `NodePlan.formats`.
extension Caller where World == Simulation {
    /// At five attempts a second, these last longer than the faults.
    private static var attemptsMaximum: Int { 300 }

    /// Whether the nodes still have the previous program.
    var needsUpgrade: Bool { cluster.plans[0].formats != ClusterFormat.supported }

    /// Restarts one node after the other with the newest program, and finishes the upgrade. At
    /// times a node first goes back to the previous program, which must still open its files.
    ///
    /// - Parameter act: what the caller does after each restart.
    mutating func upgrade(between act: (inout Self) throws(Violation) -> Void) throws(Violation) {
        for node in cluster.nodes.indices {
            let (old, new) = (cluster.plans[node].formats, ClusterFormat.supported)
            for formats in random.chance(0.2) ? [new, old, new] : [new] {
                while cluster.forbidsFaults, step() {}
                cluster.install(formats, on: node)
                try act(&self)
            }
        }
        try finishUpgrade()
        cluster.count(.rollingUpgrades)
    }

    /// Returns when every group has committed the newest rules.
    private mutating func finishUpgrade() throws(Violation) {
        // The order is refused until every node has registered again.
        try insist(on: Request(AdminRoutes.finishUpgrade(UpgradeOrder())))
        for _ in 0..<Self.attemptsMaximum {
            if cluster.haveAllGroupsNewestRules() { return }
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
        }
        throw Violation("WorkCompletes", "a group keeps its old rules:" + cluster.unfinished)
    }

    /// Repeats an operator's order while the cluster is not ready for it.
    mutating func insist(on request: Request) throws(Violation) {
        var response = try call(request)
        for _ in 0..<Self.attemptsMaximum where response.status == 409 {
            pass(nanoseconds: 200 * Nanoseconds.millisecond)
            response = try call(request)
        }
        _ = try decode(response) { $0 }
    }
}

extension SimulatedCluster {
    /// Restarts the node with a program that knows these formats.
    mutating func install(_ formats: ClosedRange<ClusterFormat>, on node: Int) {
        _ = correctPlan(of: node)
        plans[node].formats = formats
        end(node, by: .kill)
    }

    mutating func haveAllGroupsNewestRules() -> Bool {
        guard let groups = currentTables()?.assignments.keys else { return false }
        return groups.allSatisfy { group in
            nodes.contains { node in
                guard let rules = node.process.first?.rules(of: group) else { return false }
                // A group that has split takes no more rules, and no more commands.
                return rules.format == .newest || rules.end != nil
            }
        }
    }
}
