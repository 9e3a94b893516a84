import AdminWire
import Base
import FaultTesting
import Placement
import SystemIO

/// All voters of a group start with empty disks. When the operator has been told that the group is
/// lost, the old disks turn up again, so the clients must miss nothing in the end.
///
/// The other nodes remember the empty logs by then, and take the old ones for rolled back. So the
/// operator goes on with `chatnode --keep-log`.
final class GroupWipes: RunPart {
    static let nemeses = [
        Nemesis(
            .wipeGroup, .operators, on: .leader,
            """
            the voters of the group of `on` get empty disks, and later their old ones. It needs at \
            least five nodes, and a voter of `g0` outside the group. Not with `upgrade`
            """)
    ]

    private static let option = "--keep-log"

    private unowned let run: PlanRun
    /// The number for `--keep-log` of each node. All later starts pass it again, which tests that
    /// the option works only once.
    private var keptLogs: [NodeID: String] = [:]

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        guard plan.has(.wipeGroup) else { return [] }
        var found = plan.steps.filter { step in
            step.kind == .wipeGroup && step.on != nil
                && step.on?.group ?? GroupNumbers.coordination == GroupNumbers.coordination
        }.map { $0.mistake("needs a group other than g0 in \"on\", such as \"leader of g100\"") }
        if plan.nodes < 5 || plan.has(.upgrade) {
            found.append(
                plan.problem(of: .wipeGroup, "needs at least five nodes, and no \"upgrade\""))
        }
        return found
    }

    func prepare(_ launch: inout Machine.Launch) {
        if let number = keptLogs[launch.node] { launch.options += [Self.option, number] }
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard let group = fault.step.on?.group, let voters = run.watch.voters(of: group),
            run.part(FileHarm.self).isWhole(), run.schedule.active.count == 1
        else { return fault.refuse("the cluster is not whole, or another fault is active") }
        // Without any replica of the coordination group, no node would know that the group has
        // existed.
        guard run.watch.voters(of: GroupNumbers.coordination)?.allSatisfy(voters.contains) == false
        else { return fault.refuse("g0 would lose all its voters with \(group)") }
        (fault.nodes, fault.harmed) = (voters, voters)
        (fault.isExclusive, fault.tookEffect) = (true, true)
        fault.detail = "\(group) on \(PlanStep.Target.nodes(voters))"
        try restart(voters, for: fault) { node throws(SystemCallFailure) in
            try run.files.folder.rename("\(node)", to: "kept-\(node)")
        }
        try awaitProblem(of: group)
        try restart(voters, for: fault) { node throws(SystemCallFailure) in
            try run.disk(of: node).wipe()
            try run.files.folder.rename("kept-\(node)", to: "\(node)")
        }
        try keepLogs(of: voters, fault)
        return true
    }

    private func restart(
        _ nodes: [NodeID], for fault: Fault,
        after change: (NodeID) throws(SystemCallFailure) -> Void
    ) throws(ChaosFailure) {
        for node in nodes { try run[node].kill(for: fault) }
        for node in nodes {
            try system { () throws(SystemCallFailure) in try change(node) }
            try run[node].release(from: fault)
        }
    }

    private func awaitProblem(of group: ReplicaGroupID) throws(ChaosFailure) {
        var listed: [Problem] = []
        let isTold = try run.turns.holds(within: .seconds(run.plan.healSeconds)) {
            () throws(ChaosFailure) in
            try run.turns.pause(Operator.retryDelay)
            listed = try run.problems()
            return listed.filter {
                $0.what.hasPrefix("\(group) ")
                    && $0.severity == ProblemCode.Severity.critical.rawValue
            }.has(.groupLost)
        }
        guard !isTold else { return }
        let codes = listed.map(\.code).joined(separator: ", ")
        run.report(
            Violation(
                "OperatorIsTold", "\(group) has no replica, and the problems are only: \(codes)"))
    }

    /// Restarts the nodes with the `--keep-log` numbers that they ask for, all at once. Each node
    /// waits at least for the lost group, so none can give up its log before that.
    private func keepLogs(of nodes: [NodeID], _ fault: Fault) throws(ChaosFailure) {
        let (since, harm) = (run.now, run.part(FileHarm.self))
        let timeout = Duration.seconds(run.plan.healSeconds)
        try run.turns.wait(
            for: "the nodes with their old disks ask for \(Self.option)", within: timeout
        ) {
            nodes.allSatisfy { number(askedBy: $0, since: since) != nil }
                || harm.isWhole(since: since)
        }
        let numbers = nodes.compactMap { node in
            number(askedBy: node, since: since).map { (node, $0) }
        }
        keptLogs.merge(numbers) { $1 }
        try restart(numbers.map(\.0), for: fault) { _ in }
        let restarted = run.now
        _ = try run.turns.holds(within: timeout) { harm.isWhole(since: restarted) }
    }

    private func number(askedBy node: NodeID, since time: WorldTime) -> String? {
        guard let report = run.watch.reports[node], report.at >= time else { return nil }
        let words = report.status.node.obstacles.flatMap { $0.split(separator: " ") }
        return words.drop { $0 != Self.option }.dropFirst().first.map(String.init)
    }
}
