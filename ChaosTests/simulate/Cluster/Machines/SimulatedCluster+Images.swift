import Base
import ClusterNode
import FaultTesting
import Raft

/// Images of disks that are put back later, as when a machine is restored from a backup.
extension SimulatedCluster {
    /// What a machine's disk contained at a moment.
    struct DiskImage: Sendable {
        var disk: VirtualDisk
        /// The processes of all nodes then. One that restarts forgets what it has not saved.
        var processNumbers: [UInt32]
    }

    mutating func takeImage(_ node: Int) {
        nodes[node].image = DiskImage(
            disk: nodes[node].disk, processNumbers: nodes.map(\.processNumber))
    }

    /// Whether all others have heard how far the node's log reached, and will live long enough to
    /// tell it. Without that, no node could notice the rollback.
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
        // Until the node has started and asked the others.
        quietUntil = now.advanced(by: 6 * Nanoseconds.second)
        noChangesBefore = max(noChangesBefore, now.advanced(by: 10 * Nanoseconds.second))
    }

    /// The node leaves its log and starts again.
    mutating func restart(_ node: Int) {
        // A log without any term holds nothing, and cannot be told from an early image of itself.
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
