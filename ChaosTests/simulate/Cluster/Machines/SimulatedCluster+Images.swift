import Base
import ClusterNode
import FaultTesting
import Raft

/// Images of disks that are put back later, as when a machine is restored from a backup.
extension SimulatedCluster {
    /// What a machine's disk contained at a moment.
    struct DiskImage: Sendable {
        var disk: VirtualDisk
        /// The process numbers of all nodes when the image was taken. A peer that has restarted
        /// since may have forgotten how far this node's log reached.
        var processNumbers: [UInt32]
    }

    mutating func takeImage(_ node: Int) {
        nodes[node].image = DiskImage(
            disk: nodes[node].disk, processNumbers: nodes.map(\.processNumber))
    }

    /// Whether all other nodes have heard how far the node's log reached, and will live long enough
    /// to tell the node. Otherwise the rollback could not be noticed.
    func canPutBackImage(of node: Int) -> Bool {
        guard let image = nodes[node].image, nodes[node].status == .running, canLoseDisk(node),
            let own = nodes[node].process.first, own.takesPart, triggeredFaults.isEmpty,
            second == nil
        else { return false }
        return nodes.allSatisfy { other in
            other.index == node
                || other.status == .running && other.killAfterDirectives == nil
                    && other.capacityBytes == nil && !other.failsNextSync
                    && other.processNumber == image.processNumbers[other.index]
                    && other.process.first?.heardFrame(of: plans[node].node) ?? 0
                        >= own.durableFrame
        }
    }

    mutating func putBackImage(of node: Int) {
        guard let image = nodes[node].image else { return }
        nodes[node].image = nil
        end(node, by: .kill)
        transcript.record(now, "n\(node + 1) gets an older image of its disk")
        transcript.mix(0x1A6E, UInt64(node))
        nodes[node].disk = image.disk
        nodes[node].disk.losePower(random: &diskRandom)
        nodes[node].isRolledBack = true
        recordLostData(node)
        // No fault may begin until the node has started and has asked its peers about its log.
        quietUntil = now.advanced(by: 6 * Nanoseconds.second)
        noChangesBefore = max(noChangesBefore, now.advanced(by: 10 * Nanoseconds.second))
    }

    /// Ends the process of a node that has set its log aside and asks for a restart. A node may
    /// give up its log only after a rollback.
    mutating func restart(_ node: Int) {
        // A log without any term is empty. A node cannot tell it from an early image of that log,
        // and so may give it up.
        let hasTerms = nodes[node].process.allSatisfy { process in
            process.groups.contains { process.consensus(of: $0)?.term != .zero }
        }
        tally.count("LogIsLeftForAReason")
        if !nodes[node].isRolledBack, hasTerms {
            violations.append(
                Violation("LogIsLeftForAReason", "n\(node + 1) leaves a log that is whole"))
        }
        nodes[node].isRolledBack = false
        recordLostData(node)
        end(node, by: .exit)
    }
}
