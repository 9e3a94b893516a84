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
        /// The parent and its replica.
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

    /// What no longer waits for a disk whose reads hang. Queries are not among it: their routers
    /// send them to the next leader, or end them.
    enum LateReading: Sendable {
        /// Ask the group's leader instead. The reading's result will find no purpose.
        case download(RequestID, ClusterRequest)
        /// End it with this refusal, so that it no longer holds the commands of its chat.
        case lookup(WorkID, refusal: Bytes)
    }

    /// By then another voter has taken over, if one can. It gets the held commands.
    private static let lookupTimeoutSeconds = 8

    private var purposes: SortedMap<WorkID, Purpose> = SortedMap()
    private var last: UInt64 = 0
    /// `last` in each of the past seconds, the oldest first.
    private var earlierLasts = [UInt64](repeating: 0, count: lookupTimeoutSeconds)

    /// Whether further readings are refused. Each holds entries, and counts twice here.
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

    /// Whether so many readings hang that lookups and peers get none either.
    func isChoked(_ disk: DiskWatch) -> Bool { isCrowded && disk.isStalled(.reading) }
}
