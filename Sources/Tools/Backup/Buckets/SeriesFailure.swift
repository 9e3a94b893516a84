public import LogStorage

/// Why a backup cannot be added to an S3 bucket, or not be read from it. In a bucket, the
/// successive backups of a cluster share one folder, and form a *series*.
public enum SeriesFailure: Error, Hashable, Sendable, CustomStringConvertible {
    /// The bucket has a series or a backup with this time, which is not before the new backup's.
    /// The new backup would look older, and so be pruned first.
    case later(TimeName)
    /// Another backup of the cluster has begun.
    case superseded
    /// No node confirms that this is the only backup that the cluster is running, so this backup
    /// may not delete any object.
    case unconfirmed
    /// Another process has written a backup into the series that this backup began, or has reserved
    /// that series for its own cluster.
    case taken(TimeName)
    case missing(FileName)
    /// The file is in a storage class from which a restore cannot read.
    case archived(FileName)
    /// A manifest that a listing has just shown does not exist.
    case vanished(key: String)
    case tooLarge(BackupFile)
    case unreadable(key: String, BackupFailure)

    public var description: String {
        switch self {
        case .later(let name):
            "the bucket has a backup of \(name), which is later than this one: check this"
                + " machine's clock, or use another prefix"
        case .superseded: "another backup of this cluster has begun, which ends this one"
        case .unconfirmed: "no node confirms that no other backup is running"
        case .taken(let name):
            "another backup has begun the series \(name) at the same time, so no backup was made."
                + " Run the command again, and give each cluster a prefix of its own"
        case .missing(let file):
            "the bucket does not list \(file) with its size, so no backup was made. Run the"
                + " command again, and check that nothing else deletes objects"
        case .archived(let file):
            "the bucket has archived \(file), so a restore could not read it, and no backup was"
                + " made. Remove the bucket's lifecycle rule, and back up into a new prefix"
        case .vanished(let key): "\(key) was listed, but cannot be read: run the command again"
        case .tooLarge(let file):
            "\(file.name) has \(file.bytes) bytes, and a bucket takes 5 GiB in one request: back"
                + " up into a folder"
        case .unreadable(let key, let failure): "\(key): \(failure)"
        }
    }
}
