import Admin
import Base
import ClusterRequests
import CrossGroup
import HistoryStorage
import MessageWire
import Raft
import Replication

/// What this node's workers are busy with, and what the results are for.
struct PendingWork: Sendable {
    enum Purpose: Sendable {
        case gateway(RequestID)
        case snapshot(ReplicaGroupID, ReplicaID, SnapshotPurpose)
        case restoration(ReplicaGroupID, ReplicaID, SnapshotPosition)
        /// The making of a successor's state, with the parent group and the id of its replica.
        case successor(of: ReplicaGroupID, ReplicaID)
        case splitTrial
        case gathering
        case rebuild(UInt64)
        case release
        /// A request to the bucket, or the reading of a part for it.
        case maintenance(BucketMaintenance.Ticket)
        case reading(ReplicaGroupID, any HistoryReading, for: Requester)
        /// A part of an attachment for this node's gateway.
        case download(RequestID, ReplicaGroupID, MessageQuery)
        indirect case coldBytes(for: RequestPurpose)
        case lookup(ReplicaGroupID, ReplicaID, RequestID, any HistoryReading)
        case history(HistoryJob)
        case backup(BackupWork)
        case hook(RequestID)
        case admin(ConnectionID)
        case pushTest(PushTests.Key)
        case mailTest(ConnectionID)
    }

    /// A read that no longer waits for a disk that hangs. Queries are not among these: their
    /// routers send them to the next leader, or end them.
    enum LateReading: Sendable {
        /// Ask the group's leader instead. The local read's result will be ignored.
        case download(RequestID, ClusterRequest)
        /// End the lookup with this refusal, so that it no longer holds up the commands of its
        /// chat.
        case lookup(WorkID, refusal: Bytes)
    }

    /// After this time another voter has taken over the leadership, if one can. The held commands
    /// then go to it.
    private static let lookupTimeoutSeconds = 8

    private var purposes: SortedMap<WorkID, Purpose> = SortedMap()
    private var last: UInt64 = 0
    /// The value of `last` in each of the past seconds, the oldest first. It tells the age of a
    /// job.
    private var earlierLasts = [UInt64](repeating: 0, count: lookupTimeoutSeconds)

    /// Whether further reads of history are refused. Each read holds entries in memory, and counts
    /// twice in `purposes`.
    var isCrowded: Bool { purposes.count >= 4_096 }

    mutating func begin(for purpose: Purpose) -> WorkID {
        last += 1
        let work = WorkID(rawValue: last)
        purposes[work] = purpose
        return work
    }

    mutating func end(_ work: WorkID) -> Purpose? { purposes.removeValue(forKey: work) }

    /// Call it once a second.
    mutating func takeLateReadings(_ disk: DiskWatch) -> [LateReading] {
        let lastLate = earlierLasts.removeFirst()
        earlierLasts.append(last)
        guard disk.isStalled(.reading) else { return [] }
        var late: [LateReading] = []
        for (work, purpose) in purposes {
            if case .download(let request, let group, let query) = purpose {
                purposes[work] = nil
                // A request that names its chat goes on to a successor if the group ends.
                let again = query.chat.map { ClusterRequest.query(query, chat: $0) }
                late.append(.download(request, again ?? .groupQuery(query, group)))
            } else if case .lookup(_, _, _, let reading) = purpose, work.rawValue <= lastLate {
                late.append(.lookup(work, refusal: reading.refusal))
            }
        }
        return late
    }

    /// Whether so many reads hang that even lookups and peers' reads are refused.
    func isChoked(_ disk: DiskWatch) -> Bool { isCrowded && disk.isStalled(.reading) }
}
