import Base
import FaultTesting

/// The committed entries of one group. Checks that they are never lost or changed, and that every
/// leader has them (Raft Fig. 3, leader completeness).
struct CommittedLog: Sendable {
    private struct Entry {
        let prefix: UInt64
        /// The term of the node that first reported the commit. Leaders of earlier terms need not
        /// have it.
        let seenIn: Term
    }

    private let group: ReplicaGroupID
    private var entries: [Entry] = []

    /// The index before the first entry. It is zero, or in a successor the index of its parent's
    /// end.
    let base: LogIndex

    init(group: ReplicaGroupID, after base: LogIndex = .zero) {
        self.group = group
        self.base = base
    }

    var last: LogIndex { base.advanced(by: entries.count) }

    /// Checks the entries that a replica reports as committed, from `before` to `commit`.
    ///
    /// - Returns: whether the replica is the first to report one of them.
    mutating func record(
        _ trail: ReplicaTrail, from before: LogIndex, through commit: LogIndex, on node: Int,
        into violations: inout [Violation]
    ) -> Bool {
        if commit > trail.last {
            violations.append(
                Violation(
                    "CommittedIsNeverLost",
                    "n\(node + 1) commits \(group) to \(commit) but its log ends at \(trail.last)"))
            return false
        }
        let end = entries.count
        var index = max(before, base).next
        while index <= commit {
            if let mark = trail.mark(at: index) {
                record(mark, at: index, trail.term, on: node, into: &violations)
            }
            index = index.next
        }
        return entries.count > end
    }

    private mutating func record(
        _ mark: EntryMark, at index: LogIndex, _ term: Term, on node: Int,
        into violations: inout [Violation]
    ) {
        let offset = Int(index.rawValue) - Int(base.rawValue) - 1
        if offset == entries.count {
            entries.append(Entry(prefix: mark.prefix, seenIn: term))
        } else if offset < entries.count, entries[offset].prefix != mark.prefix {
            violations.append(
                Violation(
                    "CommittedIsNeverLost",
                    "n\(node + 1) commits another entry of \(group) at \(index)@\(mark.term)"))
        }
    }

    /// Checks that a new leader's log contains all entries that earlier leaders committed.
    ///
    /// - Returns: whether there was an entry to compare.
    func check(leader node: Int, _ trail: ReplicaTrail, into violations: inout [Violation]) -> Bool
    {
        var offset = entries.count - 1
        while offset >= 0, entries[offset].seenIn >= trail.term { offset -= 1 }
        guard offset >= 0 else { return false }
        let index = base.advanced(by: offset + 1)
        if index <= trail.base { return false }
        guard let mark = trail.mark(at: index), mark.prefix == entries[offset].prefix else {
            violations.append(
                Violation(
                    "LeaderCompleteness",
                    "n\(node + 1) leads \(group) in \(trail.term) without the committed \(index)"))
            return true
        }
        return true
    }

    /// Whether a log with this hash up to `index` contains the committed entry there.
    func holds(_ prefix: UInt64, at index: LogIndex) -> Bool {
        let offset = Int(index.rawValue) - Int(base.rawValue) - 1
        return offset >= 0 && offset < entries.count && entries[offset].prefix == prefix
    }
}
