public import Base

/// An operation on a file of the data directory. The node has two queues for such operations,
/// called lanes: the log lane for the write-ahead log, and the bulk lane for large files. Each lane
/// carries out its directives strictly in order.
///
/// If a directive fails, it must not be retried, and no later one may run. After a failed sync the
/// kernel marks the pages as clean, so nobody knows what is on the disk until the next start reads
/// it.
///
/// The node survives only one failure, a lack of space on the bulk lane. It then gives up the file
/// that was being written, and repeats the directives that are about other files.
public enum StorageDirective: Hashable, Sendable {
    /// Create or truncate the file, fill it with that many zeros, and sync it.
    case create(FileName, zeroFilledBytes: Int)
    /// Write at `offset`; all of it, or fail.
    case write(FileName, offset: Int, Bytes)
    /// Make the file's bytes durable (fdatasync).
    case synchronize(FileName)
    /// Replaces `to` if it exists.
    case rename(FileName, to: FileName)
    /// Succeeds also if there is no such file.
    case remove(FileName)
    /// Make creations, renames and removals durable.
    case synchronizeDirectory
    /// Report the token, which says that all earlier directives are done.
    case complete(StorageToken)
}
