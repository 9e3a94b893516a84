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

    /// Runs the simulation until a node serves, and returns such a node. A call to any other node
    /// could stay unanswered, which would leave its outcome unknown.
    mutating func awaitServingNode() -> Int {
        while !cluster.nodes.indices.contains(where: world.serves), step() {}
        return chooseServingNode()
    }

    // MARK: Processes

    /// Now and then arms a crash of the next leader that has cross-partition commands in flight.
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
        // Gives the membership and message groups time to reconcile their chats.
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
    /// The group's voters as its leader has them, ascending; nil if there is no leader or they are
    /// changing.
    func voters(of group: ReplicaGroupID) -> [NodeID]? {
        guard let leader = nodes.first(where: { leads($0.index, group) }),
            let configuration = leader.process.first?.consensus(of: group)?.configuration,
            !configuration.isJoint
        else { return nil }
        return configuration.voters.map(\.node).sorted()
    }
}
