import Base
import FaultTesting
import SystemIO

/// A host or a zone is lost, or the nodes get other addresses.
final class PlaceFaults: RunPart {
    static let nemeses = [
        Nemesis(
            .loseDomain, .lasting(2_000...15_000), keys: [.on, .value],
            """
            kills all nodes of the host (`value` 0) or zone (1) of `on`, by default for 2 to 15 s. \
            It needs `hosts` or `zones`
            """),
        Nemesis(
            .addresses, .lasting(0...1_500), on: .all, keys: [.value],
            """
            kills all nodes; after `seconds` they start with new peer ports in their files and \
            seeds (`value` 0), or with each other's (1)
            """),
    ]

    private unowned let run: PlanRun

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found = plan.steps.compactMap { step -> PlanFailure.Problem? in
            step.kind == .loseDomain && step.value == 1 && !plan.hasZones
                ? step.mistake("needs \"zones\" for the \"value\" 1") : nil
        }
        if plan.has(.loseDomain), !plan.hasPlaces {
            found.append(plan.problem(of: .loseDomain, "needs \"zones\" or \"hosts\""))
        }
        return found
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        fault.tookEffect = fault.kind == .loseDomain ? try loseDomain(fault) : try move(fault)
        return fault.tookEffect
    }

    private func loseDomain(_ fault: Fault) throws(ChaosFailure) -> Bool {
        // Begin a random loss only when all nodes are ready. Otherwise long losses would overlap,
        // and no run would see the cluster serve during one.
        guard fault.record.isPlanned || run.watch.isReady() else {
            return fault.refuse("another node is away")
        }
        let value = fault.step.value ?? (run.plan.hasZones ? fault.random.within(0...1) : 0)
        let domains = Set(fault.nodes.flatMap(run.files.domains)).sorted()
            .filter { $0.kind == (value == 0 ? .host : .zone) }
        let nodes = domains.flatMap(run.nodes(in:)).sorted()
        guard nodes.contains(where: { run[$0].isUp }) else {
            return fault.refuse("the nodes are down")
        }
        (fault.step.value, fault.nodes) = (value, nodes)
        fault.harmed = nodes
        fault.detail = domains.map { "\($0) with \(PlanStep.Target.nodes(run.nodes(in: $0)))" }
            .joined(separator: ", ")
        for node in nodes { try run[node].kill(for: fault) }
        return true
    }

    /// Gives the nodes other peer ports. All nodes restart, because a running node prefers the
    /// addresses in its file to those in the cluster's node list.
    private func move(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard !run.schedule.active.contains(where: { $0.kind == .otherLife }) else {
            return fault.refuse("a node of another cluster has one of the ports")
        }
        let value = fault.step.value ?? fault.random.within(0...1)
        fault.step.value = value
        let old = fault.nodes.map { run.files[$0].peers }
        let new =
            value == 0
            ? try run.files.takeAddresses(old.count) : Array(old.suffix(1) + old.dropLast())
        for (node, address) in zip(fault.nodes, new) {
            try run[node].kill(for: fault)
            run.files.setPeerPort(address.port, of: node)
        }
        _ = try run.writeConfiguration(for: nil)
        return true
    }
}
