import ClusterNode
import Configuration
import LogStorage
import SystemIO

/// What workers report to the node's thread.
enum ShellMessage: Sendable {
    case storageCompleted(StorageToken)
    case storageOutOfSpace(StorageToken)
    case storageFailed(String)
    case diskProgressed(DiskProgress)
    case diskMeasured(Result<DiskSpace, SystemCallFailure>)
    case workCompleted(WorkID, WorkResult)
    case connectionsReturned([ConnectionWorker.Outcome])
    case hashingFailed(WorkID, SystemCallFailure)
    case keysUnread(issuer: String, reason: String)
    case codeUnexchanged(issuer: String, reason: String)
    case lookedUp(PeerEndpoint, Result<[SocketAddress], NameFailure>)
    /// Nil if nothing has changed.
    case filesInspected(FileInspection.Report?)
}
