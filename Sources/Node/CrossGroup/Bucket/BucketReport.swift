public import Base

/// The state of the S3 bucket for old attachments as one group's leader sees it, for status
/// reports.
public struct BucketReport: Hashable, Sendable {
    public let group: ReplicaGroupID
    public let address: String
    /// Why the bucket is failing, for operators; nil if it works.
    public var failure: String?
    public var failingSince: Instant?
    /// Whether the only copy of a part is gone from the bucket or in danger there, for example
    /// because a lifecycle rule will delete it.
    public var isCritical = false
    /// The attachment part whose object has failed a read or a periodic check.
    public var failedPart: AttachmentPart?
    /// The size of the parts that are old enough for the bucket, and still on the nodes' disks.
    public var waitingBytes = 0

    public init(group: ReplicaGroupID, address: String) {
        self.group = group
        self.address = address
    }
}

public enum BucketEvent: Hashable, Loggable {
    /// This many parts are in the bucket now, and the nodes evict their local copies.
    case cooled(partsCount: Int)
    case failing(String)
    case recovered
    /// The group has stopped using the bucket.
    case left

    public var logLine: LogLine {
        switch self {
        case .cooled(let count):
            .info("history.cooled_parts", "moved \(count) parts into the bucket", .count(count))
        case .failing(let cause):
            .warn(
                "history.failed_bucket", "the bucket fails: \(LogLine.foreign(cause))",
                .reason(LogLine.foreign(cause))
            )
        case .recovered: .info("history.reached_bucket", "the bucket works again")
        case .left:
            .info("history.left_bucket", "all replicas have fetched their parts from the bucket")
        }
    }
}
