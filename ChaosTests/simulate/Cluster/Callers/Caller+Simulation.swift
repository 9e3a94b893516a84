import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement
import Raft

/// What callers can do only in the simulator: look inside nodes, and stop and start them.
extension Caller where World == Simulation {
    var cluster: SimulatedCluster {
        _read { yield world.cluster }
        _modify { yield &world.cluster }
    }

    func membershipGroup(of user: UserID) -> ReplicaGroupID {
        cluster.growth.membershipGroup(of: PartitionID.inAccounts(user))
    }

    /// Lets the run go on until a node serves, because a failed attempt leaves something uncertain.
    mutating func awaitServingNode() -> Int {
        while !cluster.nodes.indices.contains(where: world.serves), step() {}
        return chooseServingNode()
    }

    // MARK: Processes

    /// At times, makes the next leader crash that has notes on their way.
    mutating func aimAtCrossPartitionCommands() {
        guard cluster.plan.nemeses != [], cluster.growth.membershipGroups.count > 1,
            !cluster.aim.armed.contains(.notesInFlight), random.chance(0.06)
        else { return }
        cluster.aim.armed.append(.notesInFlight)
    }

    mutating func stop(_ nodes: [Int]) {
        for node in nodes {
            cluster.nodes[node].awayUntil = cluster.now.advanced(by: 3_600 * Nanoseconds.second)
            cluster.end(node, by: .kill)
        }
    }

    mutating func start(_ node: Int, after nanoseconds: Int64) {
        cluster.nodes[node].awayUntil = cluster.now
        cluster.scheduleStart(node, after: nanoseconds)
    }

    mutating func startAll() throws(Violation) {
        for node in cluster.nodes.indices { start(node, after: 1) }
        try settle()
        // The groups compare their chats.
        pass(seconds: 5)
    }

    /// Waits until all nodes are ready, and all groups have their leaders and voters.
    mutating func settle() throws(Violation) {
        for _ in 0..<120 {
            pass(nanoseconds: 500 * Nanoseconds.millisecond)
            let groups = cluster.survey().groups
            // Before the endings, an operator may have chosen fewer voters.
            let votersMinimum: Int = world.phase == .done ? 3 : 1
            if cluster.isSound,
                groups.allSatisfy({ $0.leader != nil && $0.voters.count >= votersMinimum }),
                cluster.unfinishedChange == nil
            {
                return
            }
        }
        throw Violation("WorkCompletes", "the cluster does not come back:" + cluster.unfinished)
    }
}

extension SimulatedCluster {
    /// As the group's leader has them, ascending; nil without a leader or while they change.
    func voters(of group: ReplicaGroupID) -> [NodeID]? {
        guard let leader = nodes.first(where: { leads($0.index, group) }),
            let configuration = leader.process.first?.consensus(of: group)?.configuration,
            !configuration.isJoint
        else { return nil }
        return configuration.voters.map(\.node).sorted()
    }
}
