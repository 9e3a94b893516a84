import AdminWire
import Base
import FaultTesting
import SystemIO

/// An operator changes the number of replicas, or cancels the move of a replica. No step waits for
/// the controller to finish, so other faults overlap its work.
final class PlacementSteps: RunPart {
    static let nemeses = [
        Nemesis(
            .setReplicas, .operators, on: .nobody, keys: [.value],
            """
            `clusterctl set replicas` to `value`, by default 3 to 5, and at least 3 beside nemeses \
            that lose data. The step does not wait for the controller
            """),
        Nemesis(
            .cancelMove, .operators, on: .leader,
            """
            begins to move a replica of the group of `on` to a node whose syncs take 400 ms, then \
            runs `clusterctl group cancel`. It needs a node that is not a voter
            """),
    ]

    /// The delay of each sync on a move's target. Without it, a small group would have moved before
    /// the command to cancel starts.
    private static let syncDelayMilliseconds: Int64 = 400

    private unowned let run: PlanRun
    /// The targets of each group's cancelled moves. The controller avoids them for ten minutes,
    /// also for a missing voter, so the other nodes must be enough for all replicas.
    private var avoided: [ReplicaGroupID: Set<NodeID>] = [:]

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        // The nemeses that lose a node's data need three replicas.
        let least = FileHarm.nemeses.contains { plan.has($0.kind) } ? 3 : 1
        let most = min(plan.nodes, Limits.votersMaximum)
        var found = plan.steps.compactMap { step -> PlanFailure.Problem? in
            if step.kind == .setReplicas, let value = step.value, value < least || value > most {
                return step.mistake("needs a \"value\" of \(least) to \(most) in this plan")
            }
            return nil
        }
        let draws =
            plan.randomKinds.contains(.setReplicas)
            || plan.steps.contains { $0.kind == .setReplicas && $0.value == nil }
        if plan.nodes < 4, draws {
            found.append(plan.problem(of: .setReplicas, "needs four nodes, or a \"value\""))
        }
        if plan.nodes < 4, plan.has(.cancelMove) {
            found.append(plan.problem(of: .cancelMove, "needs at least four nodes"))
        }
        return found
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        let acting = Operator(run, fault)
        fault.tookEffect =
            fault.kind == .setReplicas ? try setReplicas(acting) : try cancelMove(acting)
        if !fault.tookEffect { try run.turns.pause(Operator.retryDelay) }
        return fault.tookEffect
    }

    private func setReplicas(_ acting: Operator) throws(ChaosFailure) -> Bool {
        let fault = acting.step
        let room = acting.present.count - (avoided.values.map(\.count).max() ?? 0)
        let others = (3...5).filter { $0 != run.files.replicasCount && $0 <= room }
        guard let count = fault.step.value.map({ Int($0) }) ?? fault.random.shuffled(others).first,
            count <= room
        else { return fault.refuse("too few nodes would take replicas") }
        fault.step.value = Int64(count)
        let result = try run.clusterctl(["set", "replicas", "\(count)"])
        guard result.isSuccess else { return fault.refuse("clusterctl set: \(result.summary)") }
        run.files.replicasCount = count
        fault.detail = "replicas is \(count)"
        return true
    }

    // MARK: Moves

    private func cancelMove(_ acting: Operator) throws(ChaosFailure) -> Bool {
        let fault = acting.step
        guard let group = fault.step.on?.group, let voters = run.watch.voters(of: group) else {
            return fault.refuse("the group has no leader")
        }
        let targets = acting.present.filter {
            !voters.contains($0) && acting.readyStatus(of: $0) != nil && run.disk(of: $0).hasRoom
        }.filter {
            acting.present.count - avoided[group, default: []].union([$0]).count
                >= run.files.replicasCount
        }
        let moves = voters.flatMap { from in targets.map { (from: from, to: $0) } }.filter { move in
            isSpread(voters) && isSpread(voters.filter { $0 != move.from } + [move.to])
        }
        guard let move = fault.random.shuffled(moves).first else {
            return fault.refuse("no node can take a replica of \(group)")
        }
        fault.harmed = [move.to]
        let disk = run.disk(of: move.to)
        let slot = try system { () throws(SystemCallFailure) in
            try disk.place(DiskRule(.delay, .sync, value: Self.syncDelayMilliseconds))
        }
        var result = try run.clusterctl(["group", "move", "\(group)", "\(move.from)", "\(move.to)"])
        var outcome: GroupChanged.Outcome?
        if result.isSuccess {
            try run.turns.pause(.milliseconds(fault.random.within(0...Self.syncDelayMilliseconds)))
            result = try run.clusterctl(["group", "cancel", "\(group)", "--json"])
            outcome = try result.shape(MoveCancelled.self)?.outcome
        }
        _ = try system { () throws(SystemCallFailure) in try disk.withdraw(slot) }
        guard outcome == .done else {
            return fault.refuse("no move was taken back: \(result.summary)")
        }
        avoided[group, default: []].insert(move.to)
        fault.detail = "\(group) from \(move.from) to \(move.to)"
        return true
    }

    /// Whether no two voters share a host or a zone. The controller leaves an operator's choice
    /// alone for ten minutes, so co-located voters would outlast the run. A host that has all nodes
    /// does not count.
    private func isSpread(_ voters: [NodeID]) -> Bool {
        let count: Int = run.machines.count(where: \.isWanted)
        let domains = voters.flatMap(run.files.domains).filter { run.nodes(in: $0).count < count }
        return Set(domains).count == domains.count
    }
}
