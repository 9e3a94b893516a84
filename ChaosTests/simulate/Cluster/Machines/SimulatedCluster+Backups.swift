import Base
import ClusterNode
import FaultTesting
import Raft
import Settings

/// Copies of all data directories, made at different times, are put back at the end of a run.
///
/// What was written after a copy is lost, so the usual checks end there. One rule remains: the
/// nodes that say they are ready must agree on the state of each group.
extension SimulatedCluster {
    var hasBackups: Bool { nodes.allSatisfy { $0.backup != nil } }

    /// Replaces each node's disk with its copy. The nodes start together, or one of them starts 6 s
    /// after the others.
    mutating func putBackBackups() {
        isRestored = true
        let late = processRandom.below(nodes.count + 1)
        for node in nodes.indices {
            guard let backup = nodes[node].backup else { continue }
            end(node, by: .kill)
            transcript.record(now, "n\(node + 1) gets its backup")
            nodes[node].disk = backup
            nodes[node].awayUntil = now.advanced(by: (node == late ? 9 : 3) * Nanoseconds.second)
        }
    }

    /// The violation if a ready node's replica differs from its leader. Read it only when the
    /// clients have stopped writing.
    var secondHistory: Violation? {
        let ready = nodes.filter { $0.process.first?.isReadyForClients == true }
        for group in growth.groups.map(\.id) {
            guard let leader = ready.first(where: { leads($0.index, group) })?.process.first else {
                continue
            }
            for node in ready {
                guard let other = node.process.first,
                    other.consensus(of: group)?.isOutside == false,
                    other.applied(of: group) >= leader.applied(of: group),
                    other.digest(of: group) != leader.digest(of: group)
                else { continue }
                return Violation(
                    "OneHistory",
                    "n\(node.index + 1) is ready, and its \(group) at \(other.applied(of: group))"
                        + " differs from the leader's at \(leader.applied(of: group))")
            }
        }
        return nil
    }
}
