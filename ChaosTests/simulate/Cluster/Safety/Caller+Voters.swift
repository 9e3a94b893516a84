import AdminWire
import Base
import ClusterNode
import FaultTesting
import Placement

/// The steps that the endings about changes of voters share.
extension Caller where World == Simulation {
    func assigned(_ group: ReplicaGroupID) -> [NodeID] {
        cluster.growth.assignments[group]?.voters ?? []
    }

    /// The nodes to which a replica of the group could move.
    func outsiders(of group: ReplicaGroupID) -> [NodeID] {
        cluster.members.map(NodeID.init(index:)).filter { !assigned(group).contains($0) }
    }

    var controller: Int? {
        cluster.nodes.indices.first { cluster.leads($0, GroupNumbers.coordination) }
    }

    /// Kills the leader of `g0`, which starts again soon, or hands its leadership over.
    mutating func changeController(sparing spared: Int?) {
        guard let controller, controller != spared, random.chance(0.5) else {
            return transferController(sparing: spared)
        }
        cluster.end(controller, by: .kill)
    }

    mutating func transferController(sparing spared: Int?) {
        let heirs = assigned(GroupNumbers.coordination).map(\.index).filter {
            $0 != controller && $0 != spared && cluster.nodes[$0].isUp
        }
        guard !heirs.isEmpty else { return }
        let heir = random.choice(of: heirs)
        cluster.request(.transfer, of: heir, in: GroupNumbers.coordination)
    }

    /// Orders the removal without reading the answer. The cluster may refuse it.
    mutating func orderRemoval(of removed: Int, at node: Int) {
        cluster.recordLine("n\(node + 1): operator removes n\(removed + 1)")
        let call = AdminRoutes.changeNode(NodeID(index: removed), NodeChange(.remove))
        cluster.sendAdminRequest(call, to: node)
    }

    mutating func orderCancellation(in group: ReplicaGroupID, at node: Int) {
        cluster.recordLine("n\(node + 1): operator cancels \(group)")
        cluster.sendAdminRequest(AdminRoutes.cancelMove(group), to: node)
    }

    /// Stops the node. Returns when its session has ended, which is when `replicaGrace` begins.
    mutating func lose(_ victim: NodeID) throws(Violation) {
        stop([victim.index])
        try wait(seconds: 15) { part in
            let isKnown = part.cluster.nodes.allSatisfy {
                $0.process.first?.registeredNodes?.contains(victim) != true
            }
            return isKnown ? nil : Violation("ChangesEnd", "\(victim) stays registered")
        }
    }

    mutating func heal(_ node: Int) {
        (cluster.nodes[node].capacityBytes, cluster.nodes[node].staysFull) = (nil, false)
        // A node whose disk hangs is restarted, because the end of its pending sync is already
        // scheduled for the far future.
        let hangs = cluster.nodes[node].lanes.contains { $0.stalledUntil > cluster.now }
        if hangs { cluster.end(node, by: .kill) }
        start(node, after: 1)
    }

    /// Waits until all removals and moves have ended, and the cluster rests.
    mutating func awaitChanges() throws(Violation) {
        try wait(seconds: cluster.plan.healSeconds) {
            $0.cluster.unfinishedChange.map { Violation("ChangesEnd", $0) }
        }
        try rest()
    }
}
