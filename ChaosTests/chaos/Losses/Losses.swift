import Base
import FaultTesting
import Placement
import SystemIO

/// The steps that lose data and end a run: a restore, and the recovery of a group.
final class Losses: RunPart {
    static let nemeses = [
        Nemesis(
            .restore, .ending, on: .nobody, keys: [],
            """
            all data directories are lost, and the operator restores the last backup. It must be \
            the last step, after a step `backup`
            """),
        Nemesis(
            .recover, .ending, on: .nobody, keys: [.on, .value],
            """
            one replica of a group falls behind, the nodes of the others are lost, and the \
            operator recovers the group. `on` is that replica: the leader or a follower of `g1` or \
            of a message group. The lost nodes return with empty disks (`value` 0) or their old \
            ones (1). It must be the last step
            """),
    ]

    private unowned let run: PlanRun
    private var community: Community?
    private var recovery: Recovery?

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        var found = plan.steps.enumerated().compactMap { index, step in
            problem(of: step, after: plan.steps[..<index], in: plan).map {
                PlanFailure.Problem(line: step.line, "\"\(step.kind)\" \($0)")
            }
        }
        if plan.goesBack, let obstacle = obstacle(in: plan) {
            found.append(plan.problem(with: "goesBack", "\"goesBack\" \(obstacle)"))
        }
        return found
    }

    private static func problem(
        of step: PlanStep, after earlier: ArraySlice<PlanStep>, in plan: FaultPlan
    ) -> String? {
        if step.kind == .restore {
            return earlier.contains { $0.kind == .backup }
                ? obstacle(in: plan) : "needs an earlier step \"backup\""
        }
        guard step.kind == .recover else { return nil }
        if plan.nodes < 3 { return "needs at least 3 nodes" }
        if let target = step.on,
            target.group ?? GroupNumbers.coordination == GroupNumbers.coordination
        {
            return "needs the leader or a follower of the membership group or of a message group"
                + " in \"on\", such as \"follower of g1\""
        }
        return (0...1).contains(step.value ?? 0)
            ? obstacle(in: plan) : "needs a \"value\" of 0 or 1"
    }

    private static func obstacle(in plan: FaultPlan) -> String? {
        if plan.hasBrokenLink { return "needs a cluster that can be whole, not \"brokenLink\"" }
        return plan.has(.upgrade) && !plan.has(.finishUpgrade)
            ? "needs the present format: add a step \"finishUpgrade\"" : nil
    }

    init(_ run: PlanRun) {
        self.run = run
        guard run.plan.goesBack, !run.plan.has(.restore), !run.plan.has(.recover) else { return }
        var random = run.chance.stream(.nemesis, member: 1)
        let end = run.plan.faultSeconds * 1_000
        var steps = run.schedule.steps
        let restores = random.chance(1.0 / 3)
        if restores {
            let backup = PlanStep(.backup, atMilliseconds: random.within(0...end))
            let next = steps.firstIndex { $0.atMilliseconds > backup.atMilliseconds }
            steps.insert(backup, at: next ?? steps.count)
        }
        run.schedule.steps = steps + [PlanStep(restores ? .restore : .recover, atMilliseconds: end)]
    }

    func start() throws(ChaosFailure) {
        guard let kind = run.schedule.steps.last?.kind, kind == .restore || kind == .recover else {
            return
        }
        community = try Community(run)
        if kind == .restore { try run.part(Erasures.self).writeForBackups() }
    }

    func prepare(_ launch: inout Machine.Launch) {
        launch.options += recovery?.options[launch.node] ?? []
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard var community else { unreachable("\(fault.kind) is not the last step") }
        // Give this step the latest time, so that it stays last in the saved plan. Random faults
        // may have gone on for longer than planned.
        fault.step.atMilliseconds = run.schedule.faults.map(\.step.atMilliseconds).max() ?? 0
        run.clients.stop()
        try community.logIn()
        guard fault.kind == .recover else { return try restore(fault, &community) }
        recovery = Recovery(fault, run)
        return try recovery?.perform(&community) == true
    }

    /// Follows "Restore it" in the manual's page on backups.
    private func restore(_ fault: Fault, _ community: inout Community) throws(ChaosFailure) -> Bool
    {
        let (backups, erasures) = (run.part(Backups.self), run.part(Erasures.self))
        guard let kept = backups.lastBegan else { return fault.refuse("no backup is complete") }
        try community.grow()
        try community.remember()
        try erasures.exportList()

        let machines = run.machines.filter(\.isWanted)
        let loss = run.beginLoss(fault, keptBefore: kept)
        for machine in machines { try machine.kill(for: fault) }
        for machine in machines { try run.moveDataAway(of: machine.id) }
        try run.require("restore", ["restore", backups.folder.path])
        try run.endLoss(loss, fault)

        try community.examine(keptBefore: kept, endsAllTokens: true)
        try erasures.applyList(after: kept)
        try community.writeAgain(keptBefore: kept)
        return true
    }
}

extension PlanRun {
    /// - Returns: the index of the call.
    func beginLoss(_ fault: Fault, keptBefore kept: WorldTime) -> Int {
        fault.harmed = machines.map(\.id)
        return begin(.loss, key: fault.kind.rawValue, ["kept_ns": .integer(kept.nanoseconds)])
    }

    /// Starts all nodes, and waits until the cluster is whole.
    func endLoss(_ call: Int, _ fault: Fault) throws(ChaosFailure) {
        fault.tookEffect = true
        for machine in machines { try machine.release(from: fault) }
        try require("status --wait", ["status", "--wait", "60"])
        complete(call, as: .ok)
    }

    func moveDataAway(of node: NodeID) throws(ChaosFailure) {
        try system { () throws(SystemCallFailure) in
            try files.folder.rename("\(node)", to: "lost-\(node)")
        }
    }
}
