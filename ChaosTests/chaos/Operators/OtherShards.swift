import Placement
import AdminWire
import Base
import FaultTesting

/// A node is killed, and starts with a wrong number of message groups in its file. It must ignore
/// that number, and follow the cluster's own list of groups. Its next start has the right file.
final class OtherShards: RunPart {
    static let nemeses = [
        Nemesis(
            .otherShards, .lasting(15_000...15_000),
            """
            a node restarts with another number of shards in its file, must ignore it, and must be \
            ready within `seconds`
            """)
    ]

    private unowned let run: PlanRun
    /// The nodes that have the wrong file, and have not become ready with it yet.
    private var misled: [(node: NodeID, fault: Fault)] = []

    init(_ run: PlanRun) { self.run = run }

    func begin(_ fault: Fault) throws(ChaosFailure) -> Bool {
        guard fault.nodes.allSatisfy({ run.watch.reports[$0]?.status.node.state == .ready }) else {
            return fault.refuse("the node is not ready")
        }
        for node in fault.nodes {
            try run[node].kill(for: fault)
            try run[node].release(from: fault)
            misled.append((node, fault))
        }
        fault.detail = "shards: \(run.plan.shards + 1)"
        return true
    }

    func configure(_ configuration: inout ClusterFiles.Configuration) {
        guard misled.contains(where: { $0.node == configuration.reader }) else { return }
        configuration.shardsCount = run.plan.shards + 1
    }

    func advance() {
        for (node, fault) in misled {
            guard let status = run.watch.reports[node]?.status, status.node.state == .ready,
                status.node.pid == run[node].processID
            else { continue }
            let held = status.groups.map(\.group).filter { !GroupNumbers.isSuccessor($0) }
            run.report(
                ShardsNeverChange.violation(
                    of: node, shardsCount: run.plan.shards + 1, holding: held,
                    among: run.plan.groups))
            fault.tookEffect = true
            misled.removeAll { $0.node == node }
            if !misled.contains(where: { $0.fault === fault }) { fault.endsAt = run.now }
        }
    }

    func end(_ fault: Fault) { misled.removeAll { $0.fault === fault } }
}
