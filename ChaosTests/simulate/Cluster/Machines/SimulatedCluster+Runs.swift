import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage

/// What is known of the history files (sorted runs) on all disks.
struct RunLedger: Sendable {
    /// The hash of each history file that any node has had.
    var hashes = SortedMap<FileName, UInt64>()
    /// The only node whose history files are damaged, so that the others can repair them.
    var victim: Int?
    /// The files of `victim` that were damaged or removed.
    var harmed: [FileName] = []
    /// The files that were damaged or removed on all nodes but one, with the hashes of their intact
    /// bytes.
    var rareFiles = SortedMap<FileName, UInt64>()
    /// The history files whose contents a restore has discarded.
    var abandoned: [FileName] = []
}

/// Faults and checks of history files and attachment parts. No node may use a history file of
/// another history (`RunsAreOwn`).
extension SimulatedCluster {
    /// Damages or removes a history file or an attachment part, even while the node runs.
    ///
    /// - Parameter value: the `value` of a plan's step: 0 flips a bit, 1 writes zeros, and 2 cuts
    ///   the file off. Nil draws a flipped bit or a removal.
    mutating func harmRun(on node: Int, as value: Int64? = nil, random: inout SeededRandom) {
        let victim = runs.victim ?? node
        let names = nodes[victim].disk.contents.keys.filter {
            RunName($0) != nil || AttachmentPart($0) != nil
        }
        guard nodes.count >= 3, !names.isEmpty else { return }
        checkRuns(on: victim)
        let name = random.choice(of: names)
        // After the loss of a disk, or with few voters, the file may be the last copy.
        let mayBeLast: Bool =
            nodes.contains(where: \.hasLostData) || plan.mayHaveFewReplicas
            || plan.has(.changeMembers)
        guard
            !mayBeLast
                || nodes.contains(where: {
                    $0.index != victim && $0.mayRun && $0.disk.byteCount(of: name) > 0
                })
        else { return }
        runs.victim = victim
        runs.harmed.append(name)
        if let value, value > 0 {
            transcript.record(
                now, "n\(victim + 1): the end of \(name) is \(value == 1 ? "zeros" : "lost")")
            nodes[victim].disk.spoilEnd(of: name, keepingSize: value == 1, random: &random)
        } else if value == 0 || random.chance(0.7) {
            transcript.record(now, "n\(victim + 1): a bit flips in \(name)")
            nodes[victim].disk.flipBit(in: name, random: &random)
        } else {
            transcript.record(now, "n\(victim + 1): \(name) is lost")
            nodes[victim].disk.perform(.remove(name))
        }
    }

    /// Checks that history files of the same name have the same bytes on all nodes.
    mutating func checkRuns(on node: Int) {
        for (name, bytes) in nodes[node].disk.contents(where: { RunName($0) != nil })
        where runs.rareFiles[name] == nil && (node != runs.victim || !runs.harmed.contains(name)) {
            let hash = XXH64.hash(bytes)
            if runs.hashes[name] != nil { tally.count("RunsAreEqual") }
            if runs.hashes[name, default: hash] != hash {
                violations.append(
                    Violation("RunsAreEqual", "n\(node + 1) has other bytes in \(name)"))
            }
            runs.hashes[name] = hash
        }
    }

    /// An attachment part that this process's replicas need, and that is not intact on its disk.
    private func missingPart(of process: NodeInstance, on node: Int) -> AttachmentPart? {
        let parts = process.groups.flatMap(process.parts(of:))
        guard !parts.isEmpty else { return nil }
        let files = nodes[node].disk.contents
        return parts.first { files[$0.file].map($0.matches) != true }
    }

    private func needs(_ part: AttachmentPart, _ process: NodeInstance) -> Bool {
        process.groups.contains { process.parts(of: $0).contains(part) }
    }

    /// Checks that a starting process has the history files and attachment parts of all flushes
    /// that its snapshots include.
    mutating func checkCoverage(of process: NodeInstance, on node: Int) {
        // In this case files were lost on purpose, and `LastCopies` judges the replicas.
        guard runs.rareFiles.isEmpty else { return }
        // A part may be missing if a later command has removed it, because it is then not fetched,
        // or if it is in the bucket, because no snapshot then waits for it.
        if node != runs.victim, let part = missingPart(of: process, on: node),
            !bucketWatch.written.contains(part),
            nodes.allSatisfy({
                $0.process.first.map { needs(part, $0) } ?? false || $0.index == node
                    || !isInCluster($0.index)
            })
        {
            violations.append(
                Violation("PartsCoverSnapshot", "n\(node + 1) starts without \(part.file)"))
        }
        for group in process.groups where node != runs.victim {
            tally.count("PartsCoverSnapshot", process.parts(of: group).count)
            tally.count("RunsCoverSnapshot", process.runs(of: group).count)
            guard let hole = process.missingFlushes(of: group).first else { continue }
            violations.append(
                Violation("RunsCoverSnapshot", "n\(node + 1) starts \(group) without flush \(hole)")
            )
        }
    }

    /// Whether each replica has intact history files for all its flushes, and all its attachment
    /// parts.
    func hasAllRuns(_ node: Int) -> Bool {
        guard let process = nodes[node].process.first, missingPart(of: process, on: node) == nil
        else { return false }
        return process.groups.allSatisfy { group in
            process.missingFlushes(of: group).isEmpty
                && process.runs(of: group).map(\.name.file).allSatisfy { name in
                    node != runs.victim || !runs.harmed.contains(name)
                        || nodes[node].disk.contents[name].map { XXH64.hash($0) }
                            == runs.hashes[name]
                }
        }
    }
}
