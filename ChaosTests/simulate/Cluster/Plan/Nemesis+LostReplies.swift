import FaultTesting

/// The nemesis `loseReplies`.
extension Nemesis {
    /// Drops all frames that peers send to the node. Unlike on a blocked link, the frames count as
    /// delivered, so no connection times out.
    mutating func loseReplies(to node: Int, _ cluster: inout SimulatedCluster) {
        cluster.network.changeLinks { _, to, link in
            if to == node { link.frameBytesMaximum = 0 }
        }
        nodesLosingReplies.append(node)
        endLater(.lostReplies(node: node), milliseconds: 1_500...3_000, &cluster)
    }

    /// Ends the fault, and breaks the node's connections. The node's router must then decide which
    /// of its unanswered requests it sends again.
    mutating func resetConnections(of node: Int, _ cluster: inout SimulatedCluster) {
        guard nodesLosingReplies.contains(node) else { return }
        nodesLosingReplies.removeAll { $0 == node }
        cluster.network.changeLinks { _, to, link in
            if to == node { link.frameBytesMaximum = .max }
        }
        for number in cluster.network.peerConnections(of: node) { cluster.breakConnection(number) }
    }
}
