import Base
import FaultTesting

/// An operator changes settings in one node's file, and restarts the node.
final class SettingSteps: RunPart {
    static let nemeses: [Nemesis] = [
        Nemesis(
            .otherTimeouts, .operators,
            """
            a node restarts with eight times its election and quorum timeouts, and the next time \
            with the usual ones. With `at: 0`, the nodes that `on` lists, or `"all"`, have them \
            from their first start
            """),
        Nemesis(
            .otherSettings, .operators,
            """
            a node restarts with new random timeouts for `raft`, `peering`, `routing` and \
            `delivery`, and with a new tick and bounds for ZooKeeper sessions, below or above the \
            6 s of its own session. `at: 0` works as for `otherTimeouts`
            """),
    ]

    private unowned let run: PlanRun
    private var own: OwnSettings
    /// Steps at 0 whose values the nodes have from their first start, as in the simulator.
    private var earlySteps: [PlanStep] = []

    init(_ run: PlanRun) {
        self.run = run
        own = OwnSettings(plan: run.plan)
        var random: SeededRandom = run.chance.stream(.settings, member: 1)
        for step in run.plan.steps
        where step.atMilliseconds == 0 && Self.nemeses.contains(where: { $0.kind == step.kind }) {
            guard let nodes = step.on == .all ? run.plan.nodeIDs : step.on?.namedNodes else {
                continue
            }
            for node in nodes { own.change(node, by: step.kind, &random) }
            earlySteps.append(step)
        }
    }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        plan.problemsOfRestarts(by: nemeses.map(\.kind))
    }

    func configure(_ configuration: inout ClusterFiles.Configuration) {
        guard let node = configuration.reader else { return }
        configuration.ownSettings += own[node]
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let acting: Operator = Operator(run, fault)
        if fault.record.isPlanned,
            let index = earlySteps.firstIndex(where: { $0.kind == fault.kind })
        {
            earlySteps.remove(at: index)
            (fault.tookEffect, fault.detail) = (true, "from the first start")
            return true
        }
        guard fault.nodes.allSatisfy({ acting.readyStatus(of: $0) != nil }) else {
            return fault.refuse("the node is not ready")
        }
        for node in fault.nodes { own.change(node, by: fault.kind, &fault.random) }
        let hasRestarted: Bool = try acting.restart(fault.nodes)
        fault.tookEffect = hasRestarted
        return true
    }
}
