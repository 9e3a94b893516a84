/// The settings for attachments in an S3 bucket. They have no effect until an operator turns a
/// bucket on. An attachment part is cold if it is in the bucket and needs no file on the nodes.
public struct BucketSettings: Hashable, Sendable {
    /// Requests that a node runs at a time to read cold parts.
    public static let downloadsMaximum = 32
    /// Requests that a node runs at a time to copy parts into the bucket, to delete objects, and to
    /// test the bucket (`probeInterval`).
    public static let maintenanceRequestsMaximum = 8

    /// The age at which an attachment is copied into the bucket.
    public var after: Duration = .seconds(7 * 24 * 60 * 60)
    /// The pause between a leader's passes over the parts to copy. It also bounds how long a copied
    /// part waits until its local copies are evicted.
    public var coolingInterval: Duration = .seconds(60 * 60)
    /// The leader deletes each object twice, because a late upload by an earlier leader could
    /// recreate it. This is the time between the two deletions, and must exceed the longest delay
    /// of such an upload.
    public var secondDeletionDelay: Duration = .seconds(24 * 60 * 60)
    /// The interval at which a node reads a random cold part of a group that it leads, to notice a
    /// bucket that has failed or has lost objects.
    public var probeInterval: Duration = .seconds(60)
    /// The time limit of one request, with all its attempts.
    public var requestTimeout: Duration = .seconds(10)
    /// Memory for the cold parts that were read last.
    public var cacheBytesMaximum = 64 << 20

    public init() {}
}
