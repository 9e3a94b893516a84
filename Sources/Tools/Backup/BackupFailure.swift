public import Base
public import LogStorage

/// Why a backup cannot be restored, or cannot be replaced by a newer one.
public enum BackupFailure: Error, Hashable, Sendable, CustomStringConvertible {
    case damaged(FileName, what: String)
    /// The bytes are as they were written, but this program cannot decode them.
    case undecodable(FileName, DecodeFailure)
    case otherCluster(found: String, expected: String)
    /// The cluster's group does not continue the history that the existing backup has of it. The
    /// cluster may have lost data, so its state must not replace the backup.
    case otherHistory(ReplicaGroupID)
    /// The backup was made before the split that created this group, so it only has an ancestor.
    case beforeSplit(ReplicaGroupID)
    case lacksGroup(ReplicaGroupID)
    /// The restored cluster cannot keep its attachments at this address in an S3 bucket.
    case prefix(String, reason: String)

    public var description: String {
        switch self {
        case .damaged(let file, let what): "\(file) is damaged: \(what)"
        case .undecodable(let file, let failure):
            "cannot decode \(file), which is not damaged: use the clusterctl of the version that"
                + " the cluster ran: \(failure)"
        case .otherCluster(let found, let expected):
            "the backup is of the cluster \"\(LogLine.foreign(found))\", and the configuration"
                + " has cluster: \"\(expected)\""
        case .otherHistory(let group):
            "the backup has another or a longer history of \(group) than the cluster: keep it,"
                + " and use another folder"
        case .beforeSplit(let group):
            "the backup is from before the split that began \(group), so it needs a whole restore:"
                + " see \"clusterctl restore --help\""
        case .lacksGroup(let group):
            "the backup has no \(group) with the partitions that this cluster gives it"
        case .prefix(let address, let reason): "cannot restore files into \(address): \(reason)"
        }
    }
}
