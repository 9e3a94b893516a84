import ClusterNode
import Configuration
import LogStorage
import SystemIO

/// What workers report to the node's thread.
enum ShellMessage: Sendable {
    /// The disk has carried out the sequence of storage directives that this token identifies.
    case storageCompleted(StorageToken)
    case storageOutOfSpace(StorageToken)
    case storageFailed(String)
    case diskProgressed(DiskProgress)
    case diskMeasured(Result<DiskSpace, SystemCallFailure>)
    case workCompleted(WorkID, WorkResult)
    /// A thread that writes to clients or computes TLS handshakes gives their connections back.
    case connectionsReturned([ConnectionWorker.Outcome])
    /// A password could not be hashed.
    case hashingFailed(WorkID, SystemCallFailure)
    /// The public keys of an issuer, which is an identity provider, could not be read.
    case keysUnread(issuer: String, reason: String)
    /// An issuer did not exchange an OpenID Connect authorization code for a token.
    case codeUnexchanged(issuer: String, reason: String)
    /// The result of resolving the host name of another node.
    case lookedUp(PeerEndpoint, Result<[SocketAddress], NameFailure>)
    /// The result of checking the configuration, secrets and certificates. Nil if nothing has
    /// changed.
    case filesInspected(FileInspection.Report?)
}
