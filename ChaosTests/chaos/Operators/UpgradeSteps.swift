import AdminWire
import Base
import FaultTesting
import HTTPWire
import SystemIO

/// An operator replaces the earlier programs by those under test, goes back, or finishes.
///
/// Source: upgrade.md.
final class UpgradeSteps: RunPart {
    static let nemeses = [
        Nemesis(
            .upgrade, .operators, on: .all,
            """
            the nodes begin with the programs of `--earlier`. The nodes `on`, by default all, \
            restart one by one with those of `--programs`, and must report that version
            """),
        Nemesis(
            .downgrade, .operators, on: .all,
            """
            the upgraded nodes `on`, by default all, restart one by one with the programs of \
            `--earlier`, and must report that version
            """),
        Nemesis(
            .finishUpgrade, .operators, on: .nobody, keys: [],
            "`clusterctl upgrade finish`, after all nodes are upgraded"),
    ]

    private unowned let run: PlanRun
    /// What `upgrade finish` has put in force.
    private var finishedFormat: ClusterFormat?

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found =
            plan.problems(ifRandom: nemeses.map(\.kind)) + plan.problemsOfRestarts(by: [.upgrade])
        if let first = plan.steps.first(where: { $0.kind == .upgrade }),
            options.earlierPrograms ?? options.programs == options.programs
        {
            found.append(first.mistake("needs --earlier with the programs of an earlier release"))
        }
        var versions = Versions(plan)
        for step in plan.steps {
            if let text = versions.take(step) { found.append(step.mistake(text)) }
        }
        return found
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let acting = Operator(run, fault)
        if fault.kind == .finishUpgrade {
            fault.tookEffect = try finishUpgrade(acting)
            return true
        }
        // The run has asked the earlier programs for their version first.
        guard let earlier = run.options.earlierPrograms, run.log.versions.count == 2 else {
            unreachable("the plan has an upgrade, and the run has no earlier programs")
        }
        let isUp = fault.kind == .upgrade
        let (programs, version) = (
            isUp ? run.options.programs : earlier, run.log.versions[isUp ? 1 : 0]
        )
        let nodes = fault.nodes.filter { run[$0].isWanted && run[$0].programs != programs }
        guard !nodes.isEmpty else { return fault.refuse("the nodes have these programs already") }
        for node in nodes {
            guard try install(programs, version, on: node, acting) else { return true }
        }
        (fault.tookEffect, fault.detail) = (true, "they report \(version)")
        return true
    }

    private func install(_ programs: Folder, _ version: String, on node: NodeID, _ acting: Operator)
        throws(ChaosFailure) -> Bool
    {
        // The new `clusterctl` cannot ask earlier nodes, so the operator keeps the earlier one
        // until the last node has restarted.
        run[node].programs = programs
        if programs != run.options.programs { run.operatorsPrograms = programs }
        guard try acting.restart(node) else { return false }
        if run.machines.allSatisfy({ !$0.isWanted || $0.programs == programs }) {
            run.operatorsPrograms = programs
        }
        var health: NodeHealth?
        _ = try run.turns.holds(within: Operator.timeout) {
            health = acting.readyStatus(of: node)?.health
            return health != nil
        }
        guard let health else { return acting.step.refuse("\(node) reports no version") }
        let words = version.split { " ()".contains($0) }.map(String.init)
        guard words.contains(health.version), health.commit.map(words.contains) ?? true else {
            return acting.step.refuse("\(node) reports \(health.version), and not \(version)")
        }
        return run.log.versions[0] != run.log.versions[1]
            || acting.step.refuse("the earlier programs are \(version), too")
    }

    // MARK: The format

    private func finishUpgrade(_ acting: Operator) throws(ChaosFailure) -> Bool {
        guard let before = try acting.insist(["upgrade", "--json"])?.shape(UpgradeStatus.self),
            let after = try acting.insist(["upgrade", "finish", "--json"])?.shape(
                UpgradeStatus.self)
        else { return false }
        finishedFormat = after.format
        acting.step.detail = "from format \(before.format.digits) to \(after.format.digits)"
        run.report(FormatIsInForce.violation(finishedIn: after.format, newest: after.newest))
        return true
    }

    /// Checks that each node still has the new format, whatever faults came after the upgrade.
    func finish() throws(ChaosFailure) {
        guard let format = finishedFormat else { return }
        let nodes = run.machines.filter(\.isWanted).map(\.id)
        let requests = nodes.map { run.request(AdminRoutes.upgrade(), to: $0) }
        for (node, answer) in zip(nodes, try run.turns.ask(requests, "read the format")) {
            guard let own = try answer.shape(UpgradeStatus.self)?.format else {
                throw .answered("the format of \(node): status \(answer.status)")
            }
            run.report(FormatIsInForce.violation(of: node, in: own, finishedIn: format))
        }
    }
}

/// Tracks which programs the first nodes have after each step, to check the plan before it runs. If
/// a step names its node by a group, such as `leader of g100`, the node is not known yet, so the
/// sets say "maybe".
private struct Versions {
    private let all: [NodeID]
    private var maybeEarlier: Set<NodeID>
    private var maybeUpgraded: Set<NodeID> = []
    private var isFinished = false

    init(_ plan: FaultPlan) { (all, maybeEarlier) = (plan.firstNodes, Set(plan.firstNodes)) }

    /// - Returns: why the step is impossible.
    mutating func take(_ step: PlanStep) -> String? {
        let named = step.on == nil || step.on == .all ? all : step.on?.namedNodes
        if step.kind == .removeNode { maybeEarlier.subtract(step.on?.namedNodes ?? []) }
        if step.kind == .addNode, !maybeEarlier.isEmpty {
            maybeEarlier.formUnion(step.on?.namedNodes ?? [])
        }
        guard [.upgrade, .downgrade, .finishUpgrade].contains(step.kind) else { return nil }
        guard !isFinished else { return "comes after \"finishUpgrade\", which is final" }
        if step.kind == .upgrade {
            let nodes = named ?? all
            if nodes.allSatisfy(all.contains), maybeEarlier.isDisjoint(with: nodes) {
                return "comes when its nodes are upgraded already"
            }
            maybeUpgraded.formUnion(nodes)
            maybeEarlier.subtract(named == all ? maybeEarlier : Set(named ?? []))
        } else if step.kind == .downgrade {
            if maybeUpgraded.isDisjoint(with: named ?? all) {
                return "comes before an \"upgrade\" of its nodes"
            }
            maybeEarlier.formUnion(named ?? all)
            maybeUpgraded.subtract(named ?? [])
        } else {
            isFinished = true
            if let node = maybeEarlier.min() { return "comes before the \"upgrade\" of \(node)" }
        }
        return nil
    }
}
