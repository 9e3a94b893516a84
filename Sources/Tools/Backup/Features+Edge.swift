public import Base

extension Feature {
    // MARK: Format 3

    /// The coordination group lists the cluster's nodes. Before, only configuration files did.
    public static let roster: Feature = Feature(since: .third)
    /// Each group has timelines, which tell a restored history from the original. Before, nothing
    /// marked a restore.
    public static let timelines: Feature = Feature(since: .third)

    // MARK: Format 4

    /// A node's log names the id of its cluster. Before, it named only the cluster's name.
    public static let clusterIDs: Feature = Feature(since: .fourth)

    // MARK: Format 5

    /// Attachment parts can be in a bucket. Before, they were only on the nodes' disks.
    public static let attachmentsInBucket: Feature = Feature(since: .fifth)

    // MARK: Format 7

    /// A backup's hold on every node covers attachments. Before, a node's hold might not.
    public static let heldAttachments: Feature = Feature(since: .seventh)
}
