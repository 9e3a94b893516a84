import Base
import Raft
import Replication

/// What this node's workers are busy with, and what the results are for.
struct PendingWork: Sendable {
    enum Purpose: Sendable {
        case gateway(RequestID)
        case snapshot(ReplicaGroupID, ReplicaID, SnapshotPurpose)
        case restoration(ReplicaGroupID, ReplicaID, SnapshotPosition)
        case release
        case reading(ReplicaGroupID, for: Requester)
        case hook(RequestID)
    }

    private var purposes: SortedMap<WorkID, Purpose> = SortedMap()
    private var last: UInt64 = 0

    /// Whether further readings are refused. Each holds entries, and takes some milliseconds.
    var isCrowded: Bool { purposes.count >= 2_048 }

    mutating func begin(for purpose: Purpose) -> WorkID {
        last += 1
        let work = WorkID(rawValue: last)
        purposes[work] = purpose
        return work
    }

    mutating func end(_ work: WorkID) -> Purpose? { purposes.removeValue(forKey: work) }
}
