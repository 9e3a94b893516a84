import Base
import FaultTesting

/// Two logs of a group that have an entry of the same index and term are equal up to there (Raft
/// Fig. 3).
struct LogsMatch: Sendable {
    private struct Position: Hashable {
        let index: LogIndex
        let term: Term
    }

    private let group: ReplicaGroupID
    /// The first entry that any replica had at each index, with the hash of the log up to it.
    private var first = IndexTable<(term: Term, prefix: UInt64)>()
    /// The hashes up to entries whose term differs from that in `first`. Such entries are rare.
    private var others: [Position: UInt64] = [:]
    private(set) var comparisonsCount: Int = 0

    init(group: ReplicaGroupID) { self.group = group }

    /// Hash of the log up to an entry, from the first replica that had it.
    func prefix(_ index: LogIndex, _ term: Term) -> UInt64? {
        guard let entry = first[index] else { return nil }
        return entry.term == term ? entry.prefix : others[Position(index: index, term: term)]
    }

    mutating func record(
        prefix: UInt64, at index: LogIndex, _ term: Term, on node: Int,
        into violations: inout [Violation]
    ) {
        if first[index] != nil { comparisonsCount += 1 }
        let entry = first.keepFirst((term, prefix), at: index)
        guard let known = entry.term == term ? entry.prefix : self.prefix(index, term) else {
            others[Position(index: index, term: term)] = prefix
            return
        }
        guard known != prefix else { return }
        violations.append(
            Violation(
                "LogsMatch", "the log of \(group) on n\(node + 1) differs up to \(index)@\(term)"))
    }

    static func hash(of entry: LogEntry) -> UInt64 {
        XXH64.hash(
            entry.payload,
            seed: entry.index.rawValue &* 0x9E37_79B9_7F4A_7C15
                ^ entry.term.rawValue << 8 ^ UInt64(entry.kind.rawValue))
    }

    /// Extends the hash of a log by the hash of its next entry.
    static func roll(_ prefix: UInt64, _ hash: UInt64) -> UInt64 {
        var mixed = (prefix ^ hash) &* 0x9FB2_1C65_1E98_DF25
        mixed ^= mixed >> 32
        return mixed &* 0xD6E8_FEB8_6659_FD93 &+ prefix
    }
}
