import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage
import Placement

/// *LastCopyStays*: a node removes an intact history file, or an attachment part that a leader
/// needs, only while other intact files have its contents. The checker reads the disks, and not the
/// nodes' lists.
///
/// It needs a plan that begins with one message group and splits at most once. Then a history file
/// without partitions in its name has all chats that the files of its group can have.
extension SimulatedCluster {
    /// Checks that the file is no last copy. Call it before the node removes the file.
    mutating func checkRemoval(of file: FileName, on node: Int) {
        guard plan.leavesLastCopies, RunName(file) != nil || AttachmentPart(file) != nil else {
            return
        }
        count(.removalsWatched)
        tally.count("LastCopyStays")
        guard isLastCopy(file, on: node) else { return }
        violations.append(Violation("LastCopyStays", "n\(node + 1) removes the last \(file)"))
    }

    func lastCopy(on node: Int) -> FileName? {
        history(on: node).first { isLastCopy($0, on: node) }
    }

    private func isLastCopy(_ file: FileName, on node: Int) -> Bool {
        guard isIntact(file, on: node), isNeeded(file) else { return false }
        let others = nodes.indices.filter { growth.state(of: $0) != .gone }.flatMap { other in
            intactHistory(on: other).filter { other != node || $0 != file }
        }
        return !Self.cover(others, file)
    }

    private func isNeeded(_ file: FileName) -> Bool {
        guard let part = AttachmentPart(file) else { return RunName(file) != nil }
        return nodes.contains { node in
            guard let process = node.process.first else { return false }
            return process.groups.contains {
                leads(node.index, $0) && process.parts(of: $0).contains(part)
            }
        }
    }

    /// The names of the node's history files and attachment parts.
    func history(on node: Int) -> [FileName] {
        nodes[node].disk.fileNames().filter { RunName($0) != nil || AttachmentPart($0) != nil }
    }

    func intactHistory(on node: Int) -> [FileName] {
        history(on: node).filter { isIntact($0, on: node) }
    }

    private func isIntact(_ file: FileName, on node: Int) -> Bool {
        guard let hash = runs.rareFiles[file] else {
            return nodes[node].disk.byteCount(of: file) > 0
        }
        return self.hash(of: file, on: node) == hash
    }

    func hash(of file: FileName, on node: Int) -> UInt64? {
        nodes[node].disk.contents(where: { $0 == file })[file].map { XXH64.hash($0) }
    }

    /// Whether `files` together have all contents of `file`.
    private static func cover(_ files: [FileName], _ file: FileName) -> Bool {
        if files.contains(file) { return true }
        guard let run = RunName(file) else { return false }
        let related = files.compactMap(RunName.init).filter { $0.group == run.group }
        let partitions = run.partitions ?? .allPartitions
        return run.flushes.allSatisfy { flush in
            [partitions.lowerBound, partitions.upperBound - 1].allSatisfy { partition in
                related.contains {
                    $0.flushes.contains(flush) && $0.partitions?.contains(partition) != false
                }
            }
        }
    }
}
