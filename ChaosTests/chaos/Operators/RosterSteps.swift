import AdminWire
import Base
import FaultTesting
import Placement

/// An operator adds nodes to all configuration files, or takes one out of them, and restarts the
/// others. `GrowthSteps` has the other way to change the node list (the roster), which needs no
/// restarts.
final class RosterSteps: RunPart {
    static let nemeses = [
        Nemesis(
            .addNode, .operators, on: .nobody,
            """
            all nodes restart one by one with a file that names the late nodes `on`, by default \
            all, which then start
            """),
        Nemesis(
            .removeNode, .operators,
            """
            moves the groups of the one node `on`, stops it for good, takes it out of the node \
            list, and restarts the others without it. Three nodes must be left
            """),
    ]

    private unowned let run: PlanRun
    /// The late nodes that have not joined.
    private var waiting: [NodeID]

    init(_ run: PlanRun) {
        self.run = run
        waiting = run.files.nodes.suffix(run.plan.lateNodes).map(\.id)
        guard !waiting.isEmpty, !run.plan.has(.addNode), !run.plan.has(.joinNodes) else { return }
        run.schedule.steps.insert(PlanStep(.addNode, atMilliseconds: 0), at: 0)
    }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found = plan.problems(ifRandom: [.addNode, .removeNode])
        if plan.lateNodes > 0, plan.firstNodes.count < 3 {
            let text = "\"lateNodes\" must leave three nodes, since they restart one by one"
            found.append(plan.problem(with: "lateNodes", text))
        }
        var roster = Roster(plan)
        for step in plan.steps {
            if let text = roster.take(step) { found.append(step.mistake(text)) }
        }
        if let node = roster.waiting.first {
            found.append(plan.problem(with: "lateNodes", "no \"addNode\" names \(node)"))
        }
        return found
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let acting = Operator(run, fault)
        if fault.kind == .addNode {
            let nodes = fault.step.on == nil ? waiting : fault.nodes
            fault.step.on = .nodes(nodes)
            fault.tookEffect = try add(nodes, acting)
        } else {
            guard let node = fault.nodes.first, run[node].isWanted else {
                return fault.refuse("the node is not in the cluster")
            }
            // Save the node's id, so that a repeated run removes the same node. Its later steps
            // need the same nodes to be left.
            fault.step.on = .nodes([node])
            fault.tookEffect = try remove(node, acting)
        }
        return true
    }

    private func add(_ nodes: [NodeID], _ acting: Operator) throws(ChaosFailure) -> Bool {
        waiting.removeAll(where: nodes.contains)
        try writeFile(for: (run.members + nodes).sorted())
        guard try acting.restart(acting.present) else { return false }
        let began = run.now
        let areReady = try run.schedule.harm(nodes, during: acting.step) { _ throws(ChaosFailure) in
            for node in nodes {
                (run[node].programs, run[node].isWanted) = (run.operatorsPrograms, true)
            }
            var unready = nodes
            return try run.turns.holds(within: Operator.timeout) {
                unready.removeAll { acting.readyStatus(of: $0) != nil }
                return unready.isEmpty
            }
        }
        guard areReady else { return acting.step.refuse("a new node did not get ready") }
        return try acting.waitForStatus(undisturbedSince: began)
    }

    private func remove(_ node: NodeID, _ acting: Operator) throws(ChaosFailure) -> Bool {
        for group in run.groups {
            guard try replace(node, in: group, acting) else { return false }
        }
        guard try acting.stopForGood(node),
            try acting.make(node, .outsider, of: GroupNumbers.coordination),
            // Taking a node out of the files does not take it out of the cluster's node list.
            try acting.insist(["node", "remove", node.digits, "--wait", "40"]) != nil
        else { return false }
        try writeFile(for: run.members.filter { $0 != node })
        return try acting.restart(acting.present)
    }

    /// Moves the node's replica of the group to another node. In the coordination group the node
    /// only becomes a learner, because it needs that replica to serve.
    private func replace(_ node: NodeID, in group: ReplicaGroupID, _ acting: Operator)
        throws(ChaosFailure) -> Bool
    {
        var voters: [NodeID] = []
        let hasLeader = try run.turns.holds(within: Operator.timeout) {
            voters = run.watch.voters(of: group) ?? []
            return !voters.isEmpty
        }
        guard hasLeader else { return acting.step.refuse("\(group) has no leader") }
        let spare = acting.present.filter { $0 != node && !voters.contains($0) }
        if voters.contains(node), voters.count <= run.files.replicasCount, !spare.isEmpty {
            let successor = acting.step.random.choice(of: spare)
            guard try acting.make(successor, .voter, of: group) else { return false }
        }
        return try acting.make(
            node, group == GroupNumbers.coordination ? .learner : .outsider, of: group)
    }

    private func writeFile(for members: [NodeID]) throws(ChaosFailure) {
        run.members = members
        _ = try run.writeConfiguration(for: nil)
    }
}

/// The nodes of a cluster as the steps of a plan leave them.
private struct Roster {
    private(set) var waiting: [NodeID]
    private var removed: [NodeID] = []
    private var count: Int

    init(_ plan: FaultPlan) {
        let late = plan.has(.addNode) ? plan.lateNodes : 0
        waiting = (plan.nodes - late..<plan.nodes).map { NodeID(UInt16($0 + 1)) }
        count = plan.nodes - late
    }

    /// - Returns: why the step is impossible.
    mutating func take(_ step: PlanStep) -> String? {
        if step.kind == .addNode {
            let nodes = step.on.map { $0.namedNodes ?? [] } ?? waiting
            guard !nodes.isEmpty, nodes.allSatisfy(waiting.contains) else {
                return "needs nodes that have not joined: the last \"lateNodes\" of \"nodes\""
            }
            waiting.removeAll(where: nodes.contains)
            count += nodes.count
        } else if step.kind == .removeNode {
            guard step.on?.isOneNode != false else { return "needs one node in \"on\"" }
            let nodes = step.on?.namedNodes ?? []
            if let node = nodes.first(where: (waiting + removed).contains) {
                return "comes while \(node) is not in the cluster"
            }
            guard count > 3 else { return "must leave three nodes for the replicas of each group" }
            (removed, count) = (removed + nodes, count - 1)
        }
        return nil
    }
}
