import Base
import FaultTesting

extension Nemesis {
    /// The peers' messages reach a resumed node with this delay. Otherwise a deposed leader would
    /// learn of its successor before any client could read from it.
    private static let wakingDelay: Int64 = 100 * Nanoseconds.millisecond

    /// Pauses a node and its monotonic clock, mostly for longer than an election takes.
    mutating func suspend(_ node: Int, _ cluster: inout SimulatedCluster) {
        guard cluster.nodes[node].status == .running else { return }
        cluster.pause(node)
        cluster.nodes[node].stoppedClock = cluster.nodes[node].clock.monotonic(at: cluster.now)
        let end: WorldTime = endLater(.paused(node: node), milliseconds: 700...3_000, &cluster)
        for peer in cluster.nodes.indices where peer != node {
            cluster.network.hold(from: peer, to: node, until: end.advanced(by: Self.wakingDelay))
        }
    }
}

extension SimulatedCluster {
    /// Whether a client's connection leads to a node that `suspend` has paused.
    func isSuspended(behind endpoint: Endpoint) -> Bool {
        guard case .node(let node)? = network.otherPlace(than: endpoint) else { return false }
        return nodes[node].status == .paused && nodes[node].stoppedClock != nil
    }
}
