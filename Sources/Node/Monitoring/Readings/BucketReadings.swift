import AdminWire
import Base
import CrossGroup
import HistoryStorage
import MessageWire
import Messages
import NodeReplicas
import Replication

/// What a node knows of the S3 bucket for old attachments.
struct BucketReadings: Sendable {
    /// A failure is critical if the bucket has lost the only copy of a part, or is going to.
    typealias Failure = (cause: String, since: Instant, isCritical: Bool)

    /// The node's message groups that use a bucket. A group that another node leads is left to that
    /// node's report.
    let groups: [BucketStatus.Group]
    /// The oldest critical failure, or else the oldest failure. One is enough, because the groups'
    /// failures mostly have the same cause.
    let failure: Failure?
    /// The numbers of reads of attachment parts from the bucket, by result.
    let reads: [(String, UInt64)]

    init(_ reports: [BucketReport], replicas: ReplicaSet, history: HistoryStore) {
        groups = replicas.messages.compactMap { replica in
            let group = replica.group
            guard let summary = replica.machine.bucket,
                replicas.isLeader(of: group) || replicas.leader(of: group) == nil,
                replicas.end(of: group) == nil
            else { return nil }
            // Waiting bytes are old enough for the bucket, but still on the disks. Their count can
            // be some seconds older than the summary, so it may exceed what is on the disks now.
            let counted = reports.first { $0.group == group }?.waitingBytes ?? 0
            let waiting = min(counted, summary.localBytes)
            return BucketStatus.Group(group, summary, waitingBytes: UInt64(waiting))
        }
        var failures = reports.compactMap { report -> Failure? in
            guard let cause = report.failure, let since = report.failingSince else { return nil }
            return (cause, since, report.isCritical)
        }
        if let read = history.bucketFailure {
            failures.append((read.reason, read.since, history.partLostByBucket != nil))
        }
        failures.sort { $0.since < $1.since }
        failure = failures.first { $0.isCritical } ?? failures.first
        let counts = history.coldCounts
        reads = [
            ("read", counts.readsCount), ("cached", counts.cacheHits),
            ("failed", counts.failuresCount),
        ]
    }
}

extension BucketStatus.Group {
    public init(_ group: ReplicaGroupID, _ summary: BucketSummary?, waitingBytes: UInt64) {
        self.init(group, address: summary?.address)
        guard let summary else { return }
        (isLeaving, deletionsCount) = (summary.isLeaving, UInt64(summary.pendingDeletionCount))
        (coldBytes, localBytes) = (UInt64(summary.coldBytes), UInt64(summary.localBytes))
        self.waitingBytes = waitingBytes
    }
}
