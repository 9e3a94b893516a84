import AdminWire
import Base
import FaultTesting
import Placement

/// An operator moves the leadership of a group, or changes its voters and learners.
final class GroupSteps: RunPart {
    static let nemeses = [
        Nemesis(
            .transferLeader, .operators, on: .leader, keys: [.on, .to],
            """
            `clusterctl group transfer` makes `to` the leader of the group of `on`. If `to` leads \
            already, it gives the group away and gets it back
            """),
        Nemesis(
            .changeMembers, .operators, on: .leader, keys: [.on, .to, .value],
            """
            `to` leaves the group of `on` (`value` 0), or becomes its learner (1) or voter (2). A \
            voter gets its vote back afterwards if the group is `g0`, or would have fewer voters \
            than the cluster's `replicas`, usually three
            """),
    ]

    /// How long one change may take. The schedule tries a plan's step again.
    private static let changeTimeout = Duration.seconds(10)
    /// For so long after a node has lost data, its leaders may still count on that data.
    private static let lossNoticeDelay = 4 * Nanoseconds.second

    private unowned let run: PlanRun

    init(_ run: PlanRun) { self.run = run }

    static func problems(of plan: FaultPlan, _ options: RunOptions) -> [PlanFailure.Problem] {
        let kinds = nemeses.map(\.kind)
        return plan.steps.filter { kinds.contains($0.kind) && plan.nodes < 2 }.map {
            $0.mistake("needs at least two nodes")
        }
    }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard let group = fault.step.on?.group, let status = run.watch.leadership(of: group) else {
            return fault.refuse("the group has no leader")
        }
        let acting = Operator(run, fault)
        if let node = fault.others.first, !run[node].isWanted {
            return fault.refuse("\(node) is not in the cluster")
        }
        fault.tookEffect =
            fault.kind == .transferLeader
            ? try transfer(status, acting) : try changeMembers(status, acting)
        return fault.tookEffect
    }

    // MARK: Leaders

    private func transfer(_ status: GroupStatus, _ acting: Operator) throws(ChaosFailure) -> Bool {
        let fault = acting.step
        let others = status.members.filter { $0.standing == .voter && $0.node != status.node }
            .map(\.node).filter { acting.readyStatus(of: $0) != nil }
        guard !others.isEmpty else { return fault.refuse("no other voter is ready") }
        let other = fault.random.choice(of: others)
        let target = fault.others.first ?? other
        fault.step.to = .nodes([target])
        // In a repeated run, the target may lead already. The group then goes to another voter
        // first, and back to the target.
        for node in target == status.node ? [other, target] : [target] {
            let result = try run.clusterctl(["group", "transfer", "\(status.group)", "\(node)"])
            let leads = try run.turns.holds(
                within: result.isSuccess ? .seconds(3) : Operator.retryDelay
            ) {
                result.isSuccess && run.watch.leadership(of: status.group)?.node == node
            }
            guard leads else { return fault.refuse("\(node) does not lead: \(result.summary)") }
        }
        fault.detail = "\(target) leads \(status.group) after \(status.node)"
        return true
    }

    // MARK: Members

    private func changeMembers(_ status: GroupStatus, _ acting: Operator) throws(ChaosFailure)
        -> Bool
    {
        let (fault, group) = (acting.step, status.group)
        let node = fault.others.first ?? fault.random.choice(of: acting.present)
        guard let before = acting.standing(of: node, in: group), !hasLostDataLately else {
            return fault.refuse("\(group) changes already, or a node has just lost data")
        }
        let wanted =
            fault.step.value.flatMap(Operator.Standing.init)
            ?? fault.random.choice(of: Operator.Standing.allCases.filter { $0 != before })
        guard wanted != before else { return fault.refuse("\(node) is \(before) already") }
        let voters = status.members.filter { $0.standing == .voter }
        let leavesTooFew = before == .voter && voters.count <= run.files.replicasCount
        if leavesTooFew, voters.count < 3 || voters.contains(where: { $0.isInStep == false }) {
            return fault.refuse("\(group) cannot spare a voter")
        }
        (fault.step.to, fault.step.value) = (.nodes([node]), wanted.rawValue)
        if leavesTooFew { fault.harmed = [node] }
        let hasChanged = try acting.make(node, wanted, of: group, within: Self.changeTimeout)
        if hasChanged { fault.detail = "\(node) in \(group): \(before), then \(wanted)" }
        // Source: problems.md, `voters_missing`. No step leaves a group with too few voters.
        // The coordination group can need more of them than the others.
        let isNeeded = leavesTooFew || before == .voter && group == GroupNumbers.coordination
        if isNeeded, try acting.make(node, .voter, of: group), hasChanged {
            fault.detail += ", then voter"
        }
        return hasChanged
    }

    /// Whether a node has just lost data. A change of voters could then leave the group without a
    /// majority of intact replicas.
    private var hasLostDataLately: Bool {
        let since = run.now.advanced(by: -Self.lossNoticeDelay)
        return run.schedule.faults.contains {
            [.wipe, .rollBack, .damage, .harmRun, .lyingSync, .wipeGroup].contains($0.kind)
                && ($0.ended ?? since) >= since
        }
    }
}
