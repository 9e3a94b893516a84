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
        /// The decoding of a snapshot that a replica has received.
        case restoration(ReplicaGroupID, ReplicaID, SnapshotPosition)
        /// The making of a successor's state, with the parent group and the id of its replica.
        case successor(of: ReplicaGroupID, ReplicaID)
        /// The split of a copy of a group's state, to measure what a real split would gain.
        case splitTrial
        /// The decoding of the answers that were collected from all nodes.
        case gathering
        /// The hashing of all replicas' states for operators.
        case digests
        /// The making of a rebuilt group's first state, with the id of the rebuild.
        case rebuild(UInt64)
        /// The freeing of a large value.
        case release
        /// A request to the S3 bucket, or the reading of an attachment part to upload there.
        case maintenance(BucketMaintenance.Ticket)
        /// A query that needs data from history files.
        case reading(ReplicaGroupID, any HistoryReading, for: Requester)
        /// A part of an attachment for this node's gateway.
        case download(RequestID, ReplicaGroupID, MessageQuery)
        /// Bytes of an attachment part that is only in the bucket.
        indirect case coldBytes(for: RequestPurpose)
        /// A read of history files that a command needs before its leader can propose it. The
        /// chat's commands are held back meanwhile.
        case lookup(ReplicaGroupID, ReplicaID, RequestID, any HistoryReading)
        case history(HistoryJob)
        case backup(BackupWork)
        case hook(RequestID)
        case admin(ConnectionID)
        case pushTest(PushTests.Key)
        case mailTest(ConnectionID)
    }

    /// A read of files that is given up because the disk hangs. Queries are not among these: the
    /// routers that sent them try again at the next leader, or let them fail.
    enum LateReading: Sendable {
        /// Ask the group's leader instead. The local read's result will be ignored.
        case download(RequestID, ClusterRequest)
        /// End the lookup with this refusal, so that it no longer holds up the commands of its
        /// chat.
        case lookup(WorkID, refusal: Bytes)
    }

    /// A lookup is given up after this time. By then another voter has taken over the leadership,
    /// if one can, and the held commands go to it.
    private static let lookupTimeoutSeconds = 8

    private var purposes: SortedMap<WorkID, Purpose> = SortedMap()
    /// The id of the newest job.
    private var last: UInt64 = 0
    /// The value of `last` in each of the past seconds, the oldest first. It tells the age of a
    /// job.
    private var earlierLasts = [UInt64](repeating: 0, count: lookupTimeoutSeconds)

    /// Whether further queries and downloads may not read files here. The limit bounds the entries
    /// that reads hold in memory. A read counts twice in `purposes`: once for its caller, and once
    /// for the worker's job.
    var isFull: Bool { purposes.count >= 4_096 }

    mutating func begin(for purpose: Purpose) -> WorkID {
        last += 1
        let work = WorkID(rawValue: last)
        purposes[work] = purpose
        return work
    }

    mutating func end(_ work: WorkID) -> Purpose? { purposes.removeValue(forKey: work) }

    /// Returns the reads to give up because the disk hangs. Call it once a second.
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
    func isFullAndStalled(_ disk: DiskWatch) -> Bool { isFull && disk.isStalled(.reading) }
}
