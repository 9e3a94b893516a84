public import Base

/// How the leader of a group gets on with the bucket.
public struct BucketReport: Hashable, Sendable {
    public let group: ReplicaGroupID
    public let address: String
    /// The cause, for operators.
    public var failure: String?
    public var failingSince: Instant?
    /// Whether the bucket has lost the only copy of a part, or is going to.
    public var isCritical = false
    /// The part whose object is in doubt.
    public var failedPart: AttachmentPart?
    /// The size of the parts that are old enough for the bucket, and not cold yet.
    public var waitingBytes = 0

    public init(group: ReplicaGroupID, address: String) {
        self.group = group
        self.address = address
    }
}

public enum BucketEvent: Hashable, Loggable {
    case cooled(partsCount: Int)
    case failing(String)
    case recovered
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
