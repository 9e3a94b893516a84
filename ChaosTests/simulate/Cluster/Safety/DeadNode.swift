import Base
import ClusterNode
import FaultTesting
import Placement
import Settings

/// The end of a run with `deadNode`. The nodes that `DomainLoss` has stopped are back, and the
/// traffic of an idle second is counted. Then a voter of a group with acknowledged messages dies
/// for good.
///
/// - *ChangesEnd*: each of its groups gets another voter.
/// - *AcceptedIsNeverLost*: the messages are still there.
struct DeadNode: Caller {
    var world: Simulation
    var random: SeededRandom

    init(_ world: consuming Simulation) {
        random = Chance(seed: world.seed).stream(.nemesis, member: 82)
        self.world = world
    }

    mutating func run() throws(Violation) {
        // The coordination group may have five voters, and needs another node for the dead one.
        guard cluster.allowsEnding(needing: 6) else { return }
        try rest()
        let keepsake = try writeKeepsake()
        countIdleSecond()
        guard let tables = cluster.currentTables(),
            let group = cluster.nodes[cluster.members[0]].process.first?.partitions.group(
                of: keepsake.messages[0].chat),
            let dead = tables.assignments[group]?.preferredLeader
        else { throw Violation("GreenSurvives", "the tables are unknown after the recovery") }
        cluster.transcript.record(cluster.now, "\(dead) dies for good")
        stop([dead.index])
        let seconds = cluster.plan.replicaGraceSeconds + cluster.plan.healSeconds
        for (group, assignment) in tables.assignments where assignment.voters.contains(dead) {
            cluster.tally.count("ChangesEnd")
            try wait(seconds: seconds) { part in
                let voters = part.cluster.voters(of: group) ?? []
                let isReplaced =
                    voters.count == assignment.voters.count && !voters.contains(dead)
                    && voters.allSatisfy { part.cluster.hasAllRuns($0.index) }
                return isReplaced
                    ? nil : Violation("ChangesEnd", "\(group) has \(voters), and \(dead) is dead")
            }
            cluster.count(.replicasOfDeadNode)
        }
        try expect(keepsake)
    }

    private mutating func countIdleSecond() {
        // Waits until the ring and the leaderships have returned to the nodes that were stopped.
        pass(seconds: 8)
        for node in cluster.nodes.indices { cluster.nodes[node].sent = (0, 0, 0) }
        pass(seconds: 1)
        let nodes = cluster.nodes
        let median = nodes.map(\.sent).sorted { $0.frames < $1.frames }[nodes.count / 2]
        let leader = nodes.first { cluster.leads($0.index, GroupNumbers.coordination) }?.sent
        let counts: [(CheckedCase, Int?)] = [
            (.idleFrames, median.frames), (.idleSections, median.sections),
            (.idleBytes, median.bytes), (.leaderFrames, leader?.frames),
            (.leaderSections, leader?.sections), (.leaderBytes, leader?.bytes),
            (
                .connectedUsersBytes,
                nodes.compactMap { $0.process.first?.connectedUsersBytes }.max()
            ),
        ]
        for (name, count) in counts { cluster.tally.count(name, count ?? 0) }
    }
}
