import AdminWire
import Base
import FaultTesting
import SystemIO

/// The nemesis `otherLife`: a node of a restored copy of the cluster runs at the addresses of one
/// of the cluster's nodes. The copy has the same name and secrets, so only the cluster id keeps the
/// two apart.
final class OtherLives: RunPart {
    static let nemeses = [
        Nemesis(
            .otherLife, .operators, keys: [.on, .seconds],
            """
            restores a backup as a second cluster, and runs its node at the addresses of the one \
            node `on`, which is down for `seconds`. Not with `upgrade`
            """)
    ]

    /// The subfolder with the copy's data directories and its backup.
    private static let state = "other-life"

    private unowned let run: PlanRun
    private let folder: Folder

    init(_ run: PlanRun) {
        self.run = run
        folder = Folder(run.files.folder.path(of: Self.state))
    }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        guard plan.has(.otherLife) else { return [] }
        var found = plan.steps.filter { $0.kind == .otherLife && $0.on?.isOneNode == false }
            .map { $0.mistake("needs one node in \"on\"") }
        if plan.nodes < 2 { found.append(plan.problem(of: .otherLife, "needs at least two nodes")) }
        if plan.has(.upgrade) {
            found.append(plan.problem(of: .otherLife, "does not go with \"upgrade\""))
        }
        return found
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let (acting, node) = (Operator(run, fault), fault.nodes[0])
        guard run.watch.isReady(), run[node].isWanted else { return fault.refuse("a node is away") }
        try system { () throws(SystemCallFailure) in
            try folder.create()
            try folder.removeTree()
            try folder.create()
        }
        let backup = folder.path(of: "backup")
        guard try acting.insist(["backup", backup]) != nil,
            try acting.insist(["restore", backup, "--into", folder.path]) != nil
        else { return false }
        if fault.step.milliseconds == nil {
            fault.step.milliseconds =
                fault.random.within(2_000...6_000) * run.plan.faultLengthPercent / 100
        }
        try run.schedule.harm([node], during: fault) { inner throws(ChaosFailure) in
            inner.detail = "the copy runs in place of this node"
            try run[node].kill(for: inner)
            try runCopy(of: node, fault)
        }
        return true
    }

    /// Runs the copy's node for the step's `seconds`, and then until one of the two clusters has
    /// noticed the other.
    private func runCopy(of node: NodeID, _ fault: Fault) throws(ChaosFailure) {
        let disk = try system { () throws(SystemCallFailure) in try NodeDisk("\(node)", in: folder)
        }
        let file = try run.writeConfiguration(for: node, otherState: Self.state)
        let copy = try run.start(
            run[node].programs.path(of: "chatnode"), ["--config", file, "--node", node.digits],
            variables: run.part(Preloading.self).variables(for: disk))
        try run.turns.pause(.milliseconds(fault.step.milliseconds ?? 0))
        var answer: StatusReport?
        fault.tookEffect = try run.turns.holds(within: .seconds(run.plan.healSeconds)) {
            () throws(ChaosFailure) in
            // A node with seeds exits when all of them turn out to have another cluster id.
            if let end = try copy.result() {
                return end.status == .exited(code: 78)
                    && end.errors.split(separator: " ").contains("restore:")
            }
            try run.turns.pause(Operator.retryDelay)
            answer = try run.turns.askOnce([run.request(AdminRoutes.status(), to: node)])[0]?
                .shape(StatusReport.self)
            return answer?.node.state == .ready ? true : try run.problems().has(.otherCluster)
        }
        let end = try copy.wait(within: .zero, run.turns)
        if !fault.tookEffect {
            fault.detail = "no node reported the copy, which was \(end.summary)"
        }
        // If the copy has several nodes, a single one lacks a majority. It can become ready only by
        // joining the wrong cluster.
        if answer?.node.state == .ready, run.members.count > 2 {
            run.report(Violation("LivesStayApart", "\(node) of a restored copy became ready"))
        }
    }
}
