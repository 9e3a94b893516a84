import Base
import HistoryStorage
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
        /// A part of an attachment for this node's gateway.
        case download(RequestID, ReplicaGroupID)
        case lookup(ReplicaGroupID, ReplicaID, RequestID)
        case history(HistoryJob)
        case backup(BackupWork)
        case hook(RequestID)
    }

    private var purposes: SortedMap<WorkID, Purpose> = SortedMap()
    private var last: UInt64 = 0

    /// Whether further readings are refused. Each holds entries, and counts twice here.
    var isCrowded: Bool { purposes.count >= 4_096 }

    mutating func begin(for purpose: Purpose) -> WorkID {
        last += 1
        let work = WorkID(rawValue: last)
        purposes[work] = purpose
        return work
    }

    mutating func end(_ work: WorkID) -> Purpose? { purposes.removeValue(forKey: work) }
}
