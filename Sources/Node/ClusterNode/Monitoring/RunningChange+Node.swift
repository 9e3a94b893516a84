import AdminWire
import Base
import HistoryStorage
import Monitoring
import NodeReplicas
import Placement

extension RunningChange {
    /// The moves of replicas, node removals and splits in progress. This is cheap while there are
    /// none.
    ///
    /// Each change comes with the symptom to report if it gets stuck, and with numbers (`progress`)
    /// that change as long as it advances.
    static func all(on node: borrowing NodeInstance) -> [RunningChange] {
        let tables = node.tables
        let leaving = tables.roster.filter { $0.value.state == .leaving }.map(\.key)
        let parents = tables.assignments.filter { !$0.value.successors.isEmpty }
        let moving = tables.assignments.filter { id, assignment in
            assignment.successors.isEmpty
                && tables.voters[id] ?? assignment.voters != assignment.voters
        }.map(\.key)
        // A fenced node reports none: its tables are not updated, so every change would look stuck.
        guard !leaving.isEmpty || !parents.isEmpty || !moving.isEmpty, !node.isFenced else {
            return []
        }
        let facts = GrowthFacts(of: node)
        let (sentences, incoming) = (ChangeProgress(facts), IncomingReplica.all(on: node))
        // A removal or a split may be queued behind moves, so each move counts as its progress.
        let moves = moving.map { UInt64($0.rawValue) } + incoming.flatMap(\.progress)
        // A leaving node may remove its history files only after a leader has verified its own
        // copies. So verified bytes count as progress too.
        let verifiedBytes = node.history.counts.verifiedBytes
        var changes = leaving.map { id in
            let detail = "the removal of \(id) is stuck" + summary(sentences.waitsFor(id))
            let remaining = [facts.groups(on: id).count, tables.ring.shares[id] ?? 0]
            return RunningChange(
                symptom: Symptom(.changeStuck, node: id, detail: detail),
                progress: remaining.map { UInt64($0) } + moves + [verifiedBytes])
        }
        for (id, parent) in parents {
            let detail = "the split of \(id) is stuck" + summary(sentences.waitsFor(id))
            var symptom = Symptom(.changeStuck, group: id, detail: detail)
            // The successors that have had a leader, and those that still need the parent.
            let begunCount = parent.successors.count { tables.voters[$0] != nil }
            let heldCount = parent.successors.count { tables.assignments[$0]?.parent != nil }
            // Once the parent has ended, nobody serves the partitions of a successor that has not
            // begun.
            symptom.isCritical =
                node.replicas.end(of: id) != nil && begunCount < parent.successors.count
            changes.append(
                RunningChange(
                    symptom: symptom, progress: [UInt64(begunCount), UInt64(heldCount)] + moves))
        }
        return changes
            + moving.map { id in
                let detail = "the move of \(id) is stuck" + summary(sentences.waitsFor(id))
                let voters = facts.voters(of: id) + (tables.assignments[id]?.voters ?? [])
                return RunningChange(
                    symptom: Symptom(.changeStuck, group: id, detail: detail),
                    progress: voters.map { UInt64($0.rawValue) }
                        + (incoming.first { $0.group == id }?.progress ?? []))
            }
    }

    private static func summary(_ sentences: [String]) -> String {
        guard let first = sentences.first else { return "" }
        return ": \(first)" + (sentences.count > 1 ? " (and \(sentences.count - 1) more)" : "")
    }
}
