import AdminWire
import Base
import ClusterNode
import FaultTesting
import LogStorage
import Placement
import Raft
import Settings

/// The end of a run with `interruptedMove`. A second event meets a move of a replica at a moment
/// that random faults seldom hit. No disk is lost, and the operator accepts no loss.
///
/// - *NeededVoterStays*: see `checkDeparture`.
/// - *ChangesEnd*: the second event makes the cluster forget neither the move nor a later order.
/// - *AcceptedIsNeverLost*: the messages are still there.
struct InterruptedMove: Caller {
    private enum Event: CaseIterable {
        /// The target dies as it becomes a voter, and the operator tries to remove its node.
        case targetDies
        /// After the move, the operator lowers `replicas` and raises it again.
        case replicasChange
        /// The operator adds a learner to the group.
        case learnerAdded
        /// The move replaces a dead node, and the leader of `g0` changes again and again.
        case controllerChanges
    }

    private static let waitSeconds: Int64 = 40

    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 92)
        self.world = world
    }

    mutating func run() throws(Violation) {
        guard cluster.allowsEnding(needing: 4) else { return }
        try rest()
        let keepsake = try writeKeepsake()
        let group = random.choice(of: cluster.growth.servingGroups)
        let event = random.choice(of: Event.allCases + [.targetDies, .targetDies])
        cluster.recordLine("a move of \(group) meets \(event)")
        switch event {
        case .replicasChange: try changeReplicas(afterMoveOf: group)
        case .learnerAdded where cluster.members.count >= 5: try addLearner(to: group)
        case .controllerChanges where cluster.plan.replicaGraceSeconds > 0:
            try changeControllers(duringRepairOf: group)
        case .targetDies, .learnerAdded, .controllerChanges: try loseTarget(of: group)
        }
        cluster.count(.movesInterrupted)
        try expect(keepsake)
    }

    private mutating func drawMove(of group: ReplicaGroupID) -> ReplicaMove {
        ReplicaMove(
            from: random.choice(of: assigned(group)), to: random.choice(of: outsiders(of: group)))
    }

    private mutating func setReplicas(_ count: Int) throws(Violation) {
        let setting = SettingsStatus.Setting(key: SettingsStatus.replicasKey, value: Int64(count))
        try insist(on: Request(AdminRoutes.changeSetting(setting)))
    }

    private mutating func expect(
        _ what: String, of group: ReplicaGroupID, seconds: Int64 = waitSeconds,
        _ isDone: (Self, [NodeID]) -> Bool
    ) throws(Violation) {
        cluster.tally.count("ChangesEnd")
        try wait(seconds: seconds) { part in
            let voters = part.cluster.voters(of: group)
            if let voters, isDone(part, voters) { return nil }
            return Violation("ChangesEnd", "\(group) has \(voters ?? []), and not \(what)")
        }
    }

    // MARK: The target dies

    /// Stops the move's target just after it has become a voter, and tries to remove its node.
    ///
    /// The coordination tree learns of new voters only after the change. If the controller takes
    /// the move back meanwhile, the tree names only the source, which has no replica any more. By
    /// the tree alone, the target would then look removable although the group needs it.
    private mutating func loseTarget(of group: ReplicaGroupID) throws(Violation) {
        try setReplicas(random.choice(of: [1, 1, 2, 3]))
        pass(seconds: 1)
        try rest()
        let move = drawMove(of: group)
        // With three voters, the group needs the target only while another one is down.
        let staying = assigned(group).filter { $0 != move.from }
        let dead = ([move.to] + staying.dropFirst()).map(\.index)
        cluster.sendAdminRequest(AdminRoutes.moveReplica(group, move), to: chooseServingNode())
        if awaitVote(of: move.to, in: group) { cluster.count(.newVotersLost) }
        stop(dead)
        if random.chance(0.3) { changeController(sparing: nil) }
        if random.chance(0.5) {
            pass(nanoseconds: Int64(random.below(3_000)) * Nanoseconds.millisecond)
            orderCancellation(in: group, at: chooseServingNode())
        }
        // Repeats the order for long enough to meet each state. The controller takes the move back
        // after the target's session and `leaderGrace` have ended, and stops avoiding the target
        // after `orderedVotersInterval`.
        for _ in 0..<random.within(3...6) {
            pass(seconds: 5)
            orderRemoval(of: move.to.index, at: chooseServingNode())
        }
        pass(seconds: 4)
        for node in dead { start(node, after: 1) }
        try awaitChanges()
    }

    /// Returns when the node's log makes it a voter, in the joint phase or after it, or a moment
    /// later. Returns false if the move has not come so far.
    private mutating func awaitVote(of node: NodeID, in group: ReplicaGroupID) -> Bool {
        let takesJoint = random.chance(0.25)
        let deadline = cluster.now.advanced(by: 10 * Nanoseconds.second)
        while cluster.now < deadline, step() {
            let configuration = cluster.nodes[node.index].process.readFirst {
                $0.consensus(of: group)?.configuration
            }
            guard let configuration = configuration ?? nil,
                configuration.voters.contains(where: { $0.node == node }),
                takesJoint || !configuration.isJoint
            else { continue }
            let milliseconds = random.below(random.choice(of: [1, 20, 300]))
            pass(nanoseconds: Int64(milliseconds) * Nanoseconds.millisecond)
            return true
        }
        return false
    }

    // MARK: Other events

    private mutating func changeReplicas(afterMoveOf group: ReplicaGroupID) throws(Violation) {
        // Restores the default lifetime of an operator's choice of voters. In a simulated run the
        // choice expires within seconds, which would hide that it blocks a change of `replicas`.
        for node in cluster.members {
            cluster.plans[node].settings.controller.orderedVotersInterval =
                ControllerSettings().orderedVotersInterval
            cluster.end(node, by: .kill)
        }
        try rest()
        let move = drawMove(of: group)
        try insist(on: Request(AdminRoutes.moveReplica(group, move)))
        try expect("the target \(move.to)", of: group) { $1.contains(move.to) }
        for count in [random.within(1...2), 3] {
            if random.chance(0.3) { changeController(sparing: nil) }
            try setReplicas(count)
            try expect("\(count) voters, as replicas says", of: group) { $1.count == count }
        }
    }

    /// Adds a learner during a move. The cluster may refuse the learner. It may also take the move
    /// back, but must then record that in the group's assignment.
    private mutating func addLearner(to group: ReplicaGroupID) throws(Violation) {
        let move = drawMove(of: group)
        let learner = random.choice(of: outsiders(of: group).filter { $0 != move.to })
        let end = cluster.now.advanced(by: 2 * Nanoseconds.second)
        cluster.nodes[move.to.index].lanes[StorageLane.log.number].stalledUntil = end
        try insist(on: Request(AdminRoutes.moveReplica(group, move)))
        pass(nanoseconds: Int64(random.below(1_000)) * Nanoseconds.millisecond)
        cluster.request(.addLearner, of: learner.index, in: group)
        try expect("the target \(move.to) of a move that nobody has cancelled", of: group) {
            $1.contains(move.to)
                || $0.cluster.growth.assignments[group]?.avoided.contains(move.to) == true
        }
        try awaitChanges()
    }

    private mutating func changeControllers(duringRepairOf group: ReplicaGroupID) throws(Violation)
    {
        let dead = random.choice(of: assigned(group))
        try lose(dead)
        var next = cluster.now
        cluster.tally.count("ChangesEnd")
        try wait(seconds: cluster.plan.replicaGraceSeconds + Self.waitSeconds) { part in
            if next <= part.cluster.now {
                next = part.cluster.now.advanced(by: 5 * Nanoseconds.second)
                part.transferController(sparing: nil)
            }
            return part.assigned(group).contains(dead)
                ? Violation("ChangesEnd", "\(group) keeps the dead \(dead) as controllers change")
                : nil
        }
        start(dead.index, after: 1)
        try awaitChanges()
    }
}
