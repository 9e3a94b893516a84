import Base
import FaultTesting

/// Replicas of a group that have applied the same entries have the same state (Raft Fig. 3).
struct StateMachineSafety: Sendable {
    private let group: ReplicaGroupID
    private var digests = IndexTable<UInt64>()
    private(set) var comparisonsCount: Int = 0

    init(group: ReplicaGroupID) { self.group = group }

    mutating func record(
        digest: UInt64, at applied: LogIndex, on node: Int, into violations: inout [Violation]
    ) {
        if digests[applied] != nil { comparisonsCount += 1 }
        guard digests.keepFirst(digest, at: applied) != digest else { return }
        violations.append(
            Violation("StateMachineSafety", "\(group) on n\(node + 1) differs at \(applied)"))
    }
}
