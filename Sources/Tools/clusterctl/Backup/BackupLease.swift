import AdminWire
import Backup
import Base
import Configuration
import SystemIO

/// A backup's right to change its bucket. Two backups must not change a bucket at once, and a lock
/// object in the bucket would stay behind after a crash. So the nodes decide: they know only one
/// running backup, and a new backup supersedes the old one. The lease lasts while the nodes confirm
/// that this backup is the running one.
final class BackupLease {
    private let endpoints: AdminEndpoints
    private let request: BackupRequest
    private var nodes: [NodeConfiguration]
    private var renewedAt = SystemClock.instant()

    /// Whether `renewIfDue` fails once another backup has begun.
    var endsWhenSuperseded = true

    init(of backup: UInt64, at nodes: [NodeConfiguration], _ endpoints: AdminEndpoints) {
        (self.nodes, self.endpoints) = (nodes, endpoints)
        request = BackupRequest(.keep, of: backup)
    }

    /// Tells the nodes that this backup still runs (the step `keep`), and returns whether they
    /// agree.
    func renew() throws(ControlFailure) -> BackupStanding {
        var (confirming, isSuperseded) = ([NodeConfiguration](), false)
        for answer in try endpoints.ask(all: nodes, AdminRoutes.backup(request)) {
            do throws(AdminCallFailure) {
                _ = try answer.shape(BackupStatus.self)
                confirming.append(answer.node)
            } catch {
                isSuperseded = isSuperseded || error.isSuperseded
            }
        }
        renewedAt = SystemClock.instant()
        guard !isSuperseded else { return .superseded }
        guard !confirming.isEmpty else { return .unknown }
        // Ask only these nodes from now on, because a node that hangs would delay each renewal.
        nodes = confirming
        return .running
    }

    func renewIfDue() throws(ControlFailure) {
        guard SystemClock.instant() - renewedAt >= BackupSession.keepInterval else { return }
        guard try renew() == .superseded, endsWhenSuperseded else { return }
        throw .bad("\(SeriesFailure.superseded)")
    }
}
