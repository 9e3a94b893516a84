package import Base
import NodeReplicas
package import NodeRoster
import Placement
import Settings

extension RosterKeeper {
    /// Makes the component that keeps this node's copy of the node list.
    ///
    /// - Parameter saved: the node list that the disk has.
    package init(
        _ plan: NodePlan, incarnation: Incarnation, saved: Roster, clusterID: ClusterID,
        at now: Instant
    ) {
        self.init(
            of: plan.node, NodeRegistration(of: plan, incarnation: incarnation),
            fileNodes: plan.nodes, seeds: plan.seeds, saved: saved, clusterID: clusterID, at: now)
    }
}

extension AdmissionFacts {
    /// Collects what this node knows when `caller` asks to be admitted to the cluster.
    init(about caller: NodeID, on node: borrowing NodeInstance, at moment: Moment) {
        self.init(
            known: node.roster.read { $0.known }, format: node.format,
            files: FileHashes(of: node.plan))
        if node.isCurrent { current = node.tables.roster }
        running = node.peers.runningProcesses(at: moment)[caller]
        registered = node.replicas.registration(of: caller)?.incarnation
        hasTree = node.replicas.lastIndex(of: GroupNumbers.coordination) > .zero
    }
}
