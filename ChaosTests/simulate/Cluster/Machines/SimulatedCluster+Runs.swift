import Base
import ClusterNode
import FaultTesting
import HistoryStorage
import LogStorage

/// What is known of the runs on all disks.
struct RunLedger: Sendable {
    /// The hash of each run that any node had.
    var hashes = SortedMap<FileName, UInt64>()
    /// The only node whose runs are harmed, so that the others can repair them.
    var victim: Int?
    /// The files of that node that were harmed.
    var harmed: [FileName] = []
    /// The files that were harmed on all nodes but one, with the hashes of their intact bytes.
    var rareFiles = SortedMap<FileName, UInt64>()
    /// The runs of a history that a restore has given up.
    var abandoned: [FileName] = []
}

/// Faults and checks of the runs.
extension SimulatedCluster {
    /// Flips a bit in a run or a part or removes it, also while the node runs.
    ///
    /// - Parameter value: that of a step: 0 flips a bit, 1 writes zeros, 2 cuts the file off.
    mutating func harmRun(on node: Int, as value: Int64? = nil, random: inout SeededRandom) {
        let victim = runs.victim ?? node
        let names = nodes[victim].disk.contents.keys.filter {
            RunName($0) != nil || AttachmentPart($0) != nil
        }
        guard nodes.count >= 3, !names.isEmpty else { return }
        checkRuns(on: victim)
        let name = random.choice(of: names)
        // After the loss of a disk, or with few voters, it may be the last copy.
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

    /// Runs of the same name have the same bytes on all nodes.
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

    /// A part that the replicas of this process need, and that is not intact on its disk.
    private func missingPart(of process: NodeInstance, on node: Int) -> AttachmentPart? {
        let parts = process.groups.flatMap(process.parts(of:))
        guard !parts.isEmpty else { return nil }
        let files = nodes[node].disk.contents
        return parts.first { files[$0.file].map($0.matches) != true }
    }

    private func needs(_ part: AttachmentPart, _ process: NodeInstance) -> Bool {
        process.groups.contains { process.parts(of: $0).contains(part) }
    }

    /// A process finds the runs and parts of all seals that its snapshots count.
    mutating func checkCoverage(of process: NodeInstance, on node: Int) {
        // `LastCopies` judges the replicas that begin without lost files.
        guard runs.rareFiles.isEmpty else { return }
        // A part that a later command has removed is not fetched, and no snapshot waits for one
        // that is in the bucket.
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
                Violation("RunsCoverSnapshot", "n\(node + 1) starts \(group) without seals \(hole)")
            )
        }
    }

    /// Whether each replica has intact runs of all its seals, and all its parts.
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
