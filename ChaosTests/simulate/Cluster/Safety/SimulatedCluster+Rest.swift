import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Raft
import Settings

/// What must hold some time after the faults.
///
/// - *ChangesEnd*: each group has its assigned voters, as many as it should have, and no learner
///   that a move has left behind. A move ends or goes back while its obstacle is there, and a
///   repair does not wait for it. No order or repair is forgotten.
/// - *PlacementMends*: no single move would give a group fewer voters that share a zone or a host,
///   and moves stop.
/// - *GreenSurvives*: `status` exits with 0. It lists a failure domain under "must not fail" only
///   if a group needs that domain, and lists none if the nodes allow a safe placement.
///
/// At rest, `status` need not exit with 0 while a node is damaged, a link is broken for good, or an
/// operator's choice of voters counts.
extension SimulatedCluster {
    /// Longer than the controller waits before it balances.
    private static let calmTime = 7 * Nanoseconds.second

    /// The first of these rules that does not hold now.
    mutating func unrest() -> Violation? {
        let standing = Standing(of: &self)
        guard let tables = currentTables() else {
            return Violation("GreenSurvives", "g0 has no leader")
        }
        if plan.disturbsPlacement {
            tally.count("ChangesEnd")
            if let found = unendedChange(standing, tables) { return found }
            tally.count("PlacementMends")
            if let found = unmendedPlacement(standing, tables) { return found }
        }
        tally.count("GreenSurvives")
        return wrongStatus(standing, tables).map {
            Violation("GreenSurvives", "\($0); \(standing.summary)")
        }
    }

    /// The node list and the groups as the coordination group's leader has them; nil without a
    /// leader.
    mutating func currentTables() -> GrowthLedger? {
        guard let leader = nodes.indices.first(where: { leads($0, GroupNumbers.coordination) })
        else { return nil }
        comparisons.tables += 1
        var tables = GrowthLedger(founded: growth.founded)
        nodes[leader].process.first?.withCoordination { raft, tree in
            tables.read(tree, at: raft.appliedIndex, into: &violations)
        }
        return tables
    }

    private func unendedChange(_ standing: Standing, _ tables: GrowthLedger) -> Violation? {
        for (group, assignment) in tables.assignments {
            let configuration = standing.configurations[group]
            let wanted = min(tables.replicas ?? 0, standing.places.count)
            guard assignment.formerVoters.isEmpty else {
                return Violation(
                    "ChangesEnd", "\(group) keeps the former voters \(assignment.formerVoters)")
            }
            let isRight =
                group == GroupNumbers.coordination
                || assignment.voters.count == wanted && configuration?.learners.isEmpty == true
            guard !isRight || configuration?.voters.map(\.node).sorted() != assignment.voters else {
                continue
            }
            return Violation(
                "ChangesEnd",
                "\(group) has \(configuration.map { "\($0)" } ?? "no leader"), is assigned to"
                    + " \(assignment.voters), and replicas is \(wanted)")
        }
        return nil
    }

    private func unmendedPlacement(_ standing: Standing, _ tables: GrowthLedger) -> Violation? {
        guard isRosterCurrent else { return Violation("PlacementMends", "the roster is outdated") }
        for (group, assignment) in tables.assignments {
            let (voters, colocatedPairs) = (
                assignment.voters, standing.colocatedPairs(of: assignment.voters)
            )
            for from in voters {
                for to in standing.running where !voters.contains(to) {
                    let moved = voters.map { $0 == from ? to : $0 }
                    guard standing.colocatedPairs(of: moved) < colocatedPairs else { continue }
                    return Violation(
                        "PlacementMends",
                        "\(group) would be less crowded on \(moved) than \(voters)")
                }
            }
            if assignment.orderedEpoch != nil {
                return Violation("PlacementMends", "the order for \(group) does not expire")
            }
        }
        guard now < growth.votersChangedAt.advanced(by: Self.calmTime) else { return nil }
        return Violation("PlacementMends", "voters have moved at \(growth.votersChangedAt)")
    }

    private func wrongStatus(_ standing: Standing, _ tables: GrowthLedger) -> String? {
        for needed in standing.mustNotFail {
            let lost = standing.domains.first { $0.domain == needed.domain }?.nodes ?? []
            // A domain may also be needed because of a broken link. `BadDayChecks` judges that.
            guard
                standing.groups(needing: lost) != needed.groups
                    || needed.groups.isEmpty && !hasBrokenLink
            else { continue }
            return "\(standing.groups(needing: lost)) need \(needed.domain)"
        }
        // Demands no more while a node is down or an operator's choice of voters counts, because
        // the controller waits for minutes in these cases.
        guard standing.running.count == standing.places.count, let replicas = tables.replicas,
            tables.assignments.values.allSatisfy({ $0.orderedEpoch == nil })
        else { return nil }
        // The controller also waits for minutes before it retries a move that it has taken back.
        let endangered = Set(standing.mustNotFail.flatMap(\.groups)).sorted()
        let waiting = endangered.filter { tables.assignments[$0]?.avoided.isEmpty == false }
        for group in endangered where !waiting.contains(group) {
            let count = group == GroupNumbers.coordination ? 3 : replicas
            guard standing.allowsSafePlacement(of: min(count, standing.places.count)) else {
                continue
            }
            return "the roster allows voters of \(group) that need no single domain"
        }
        let isExcused = hasBrokenLink || !waiting.isEmpty
        return standing.redundancy.isComplete || isExcused ? nil : "the status is 1"
    }
}

extension Caller where World == Simulation {
    /// Runs the simulation until `obstacle` returns nil. After `seconds`, throws what it returns.
    mutating func wait(
        seconds: Int64, until obstacle: (inout Self) -> Violation?
    ) throws(Violation) {
        let deadline = cluster.now.advanced(by: seconds * Nanoseconds.second)
        while let found = obstacle(&self) {
            let before = cluster.now
            pass(nanoseconds: 250 * Nanoseconds.millisecond)
            guard before < cluster.now, before < deadline else {
                throw Violation(
                    found.checker, "after \(seconds) s: \(found.detail);" + cluster.unfinished)
            }
        }
    }

    /// Waits until all nodes serve, and the rules above hold.
    mutating func rest() throws(Violation) {
        cluster.tally.count("NodesJoinOrEnd")
        try wait(seconds: cluster.plan.healSeconds) {
            guard $0.cluster.isSound else {
                return Violation("NodesJoinOrEnd", "a node is not ready")
            }
            return $0.cluster.unrest()
        }
    }
}
