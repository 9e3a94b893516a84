import AdminWire
import Base
import ClusterNode
import FaultTesting
import LogStorage
import Placement
import Settings

/// The end of a run with `cancelMove`: a move meets an obstacle that stays, and a node may be lost
/// for good meanwhile. The random faults cannot show this, because healing removes all obstacles.
///
/// - *ChangesEnd*: the move ends or goes back while the obstacle is there, and a repair does not
///   wait for it.
struct StuckMove: Caller {
    private enum Obstacle: CaseIterable {
        /// No write of a snapshot or a history file completes on the target.
        case filesHang
        case logHangs
        /// The files hang at first, and then the disk is low as well.
        case diskLow
        case targetDies
        /// The files hang, and the operator cancels the move.
        case cancelled
    }

    /// The group's three voters, and three further nodes.
    static let nodesMinimum: Int = 6
    /// Extra time for the order to reach a node, for the controller's next step, and for a change
    /// of voters.
    private static let slackSeconds: Int64 = 4
    /// A dead node counts as absent only when its session has ended.
    private static let sessionSeconds: Int64 = 6

    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 6)
        self.world = world
    }

    private var settings: ControllerSettings { cluster.plans[0].settings.controller }

    mutating func run() throws(Violation) {
        guard cluster.allowsEnding(needing: Self.nodesMinimum) else { return }
        try rest()
        let group = random.choice(of: cluster.growth.servingGroups)
        let voters = assigned(group)
        let others = random.shuffled(outsiders(of: group))
        let obstacle = random.choice(of: Obstacle.allCases + [.filesHang, .filesHang])
        // Loses no second node if the target is out of service, because the two could be a group's
        // majority.
        let isAlone = obstacle == .logHangs || obstacle == .targetDies || random.chance(0.3)
        let victim = isAlone ? nil : random.choice(of: [others[1], others[1], voters[0]])
        cluster.transcript.record(
            cluster.now, "a move of \(group) to \(others[0]) meets \(obstacle)")
        let firstController = controller
        if let victim { try lose(victim) }
        try order(ReplicaMove(from: random.choice(of: voters), to: others[0]), of: group, obstacle)
        let began = cluster.now
        if let victim, obstacle == .filesHang {
            try expectRepair(of: victim, beside: group, by: firstController)
        }
        let allowed =
            seconds(for: obstacle) - (cluster.now.nanoseconds - began.nanoseconds)
            / Nanoseconds.second
        cluster.tally.count("ChangesEnd")
        try wait(seconds: allowed + Self.slackSeconds) { $0.unended(group, to: others[0]) }
        cluster.count(assigned(group).contains(others[0]) ? .movesEnded : .movesTakenBack)
        for node in cluster.nodes.indices { heal(node) }
        try rest()
    }

    /// How long the controller may wait before it takes the move back.
    private func seconds(for obstacle: Obstacle) -> Int64 {
        switch obstacle {
        // Twice the timeout, because it restarts with each change of the assignment, such as the
        // expiry of the order.
        case .filesHang, .logHangs: 2 * settings.moveStallTimeout.components.seconds
        case .targetDies: Self.sessionSeconds + settings.leaderGrace.components.seconds
        case .diskLow, .cancelled: 0
        }
    }

    private mutating func order(
        _ move: ReplicaMove, of group: ReplicaGroupID, _ obstacle: Obstacle
    ) throws(Violation) {
        let target = move.to.index
        let never = cluster.now.advanced(by: 3_600 * Nanoseconds.second)
        cluster.nodes[target].lanes[StorageLane.bulk.number].stalledUntil = never
        _ = try decode(try call(Request(AdminRoutes.moveReplica(group, move)))) { $0 }
        pass(nanoseconds: random.within(1...600 as ClosedRange<Int64>) * Nanoseconds.millisecond)
        switch obstacle {
        case .filesHang: break
        case .logHangs: cluster.nodes[target].lanes[StorageLane.log.number].stalledUntil = never
        case .diskLow:
            let segment = cluster.plans[target].settings.log.segmentBytes
            cluster.nodes[target].capacityBytes = cluster.nodes[target].disk.usedBytes + 3 * segment
        case .targetDies: stop([target])
        case .cancelled: _ = try decode(try call(Request(AdminRoutes.cancelMove(group)))) { $0 }
        }
    }

    /// Checks that at least one group replaces the lost node although a move is stuck. Further
    /// repairs may wait for the first one, whose target may be the node that hangs.
    private mutating func expectRepair(
        of victim: NodeID, beside moving: ReplicaGroupID, by firstController: Int?
    ) throws(Violation) {
        let harmed = cluster.growth.groups.filter { $0.id != moving && $0.voters.contains(victim) }
        guard harmed.contains(where: { $0.kind != .coordination }),
            !assigned(moving).contains(victim),
            cluster.voters(of: moving)?.contains(victim) == false
        else { return }
        cluster.tally.count("ChangesEnd")
        // A new controller is excused. It has never seen the lost node, and so waits for
        // `firstSightGrace`.
        try wait(seconds: settings.replicaGrace.components.seconds + 2) { move in
            move.controller != firstController
                || harmed.contains { !move.assigned($0.id).contains(victim) }
                ? nil : Violation("ChangesEnd", "no group replaces \(victim)")
        }
        if controller == firstController { cluster.count(.repairsBesideMoves) }
    }

    private func unended(_ group: ReplicaGroupID, to target: NodeID) -> Violation? {
        guard assigned(group).contains(target), cluster.voters(of: group) != assigned(group) else {
            return nil
        }
        return Violation("ChangesEnd", "\(group) still moves to \(target)")
    }
}
