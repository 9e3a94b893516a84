import AdminWire
import Base

/// A backup's right to change its bucket. Two backups must not change a bucket at once, and a lock
/// object in the bucket would stay behind after a crash. So the nodes decide: they know only one
/// running backup, and a new backup supersedes the old one. The lease lasts while the nodes confirm
/// that this backup is the running one.
///
/// The nodes confirm it before each deletion of a manifest, and of up to 16 files at once. A
/// process checks before and after it writes its manifest that no other backup runs and that all
/// files are there, the second time including the manifest, and otherwise deletes the manifest
/// again. One race remains. If a process freezes between a check and its request for the whole time
/// of another backup, that request or batch still takes effect, because S3 cannot make a request
/// depend on another object.
public struct BackupLease {
    private let environment: any BackupEnvironment
    private let request: BackupRequest
    private var nodes: [NodeID]
    private var renewedAt: Instant

    /// Whether `renewIfDue` fails once another backup has begun.
    public var endsWhenSuperseded = true

    init(of backup: UInt64, at nodes: [NodeID], _ environment: any BackupEnvironment) {
        (self.nodes, self.environment) = (nodes, environment)
        renewedAt = environment.now.monotonic
        request = BackupRequest(.keep, of: backup)
    }

    /// Tells the nodes that this backup still runs (the step `keep`), and returns whether they
    /// agree.
    public mutating func renew() throws -> BackupStanding {
        var (confirming, isSuperseded) = ([NodeID](), false)
        for answer in try environment.ask(all: nodes, AdminRoutes.backup(request)) {
            do throws(AdminCallFailure) {
                _ = try answer.shape(BackupStatus.self)
                confirming.append(answer.node)
            } catch {
                isSuperseded = isSuperseded || error.isSuperseded
            }
        }
        renewedAt = environment.now.monotonic
        guard !isSuperseded else { return .superseded }
        guard !confirming.isEmpty else { return .unknown }
        // Ask only these nodes from now on, because a node that hangs would delay each renewal.
        nodes = confirming
        return .running
    }

    public mutating func renewIfDue() throws {
        guard environment.now.monotonic - renewedAt >= BackupSession.keepInterval else { return }
        guard try renew() == .superseded, endsWhenSuperseded else { return }
        throw TransferFailure("\(SeriesFailure.superseded)")
    }
}
