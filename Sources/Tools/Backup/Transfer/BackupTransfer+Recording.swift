import AdminWire
import Base

/// The cluster records attempts and completed backups, so that it can report a backup as too old.
extension BackupTransfer {
    /// How long the nodes get to confirm the attempt, so that one that hangs causes little delay.
    private static let attemptTimeout: Duration = .seconds(2)

    /// Tells the nodes that a backup is attempted.
    public static func announce(in environment: any BackupEnvironment) throws {
        // The answers do not matter: the backup itself reports the nodes that fail.
        let attempt = AdminRoutes.backup(BackupRequest(.attempted, of: 0))
        _ = try environment.probe(environment.nodes, attempt, limit: attemptTimeout)
    }

    /// Records the time of this backup in the cluster. The backup is valid even if that fails.
    public func recordCompletion() throws -> (isRecorded: Bool, warning: String?) {
        // Nodes ignore the id of the backup in this step, so 0 will do.
        let call = AdminRoutes.backup(BackupRequest(.completed, of: 0))
        var reasons: [String] = []
        // Begin with the nodes that answer a health check, so that one that hangs causes no delay.
        let probes = try environment.probe(environment.nodes, AdminRoutes.health())
        for probe in probes.filter(\.isReached) + probes.filter({ !$0.isReached }) {
            guard let answer = try environment.ask(all: [probe.node], call).first else { continue }
            do throws(AdminCallFailure) {
                _ = try answer.shape(BackupStatus.self)
                return (true, nil)
            } catch {
                // Nodes of format 2 do not know this step, and have no use for the time.
                if case .refused(status: 400, _) = error { continue }
                reasons.append("\(probe.node): \(error)")
            }
        }
        let warning: String =
            "the backup is complete, but the cluster has not recorded its time, and may call its"
            + " last backup too old: " + reasons.joined(separator: "; ")
        return (false, reasons.isEmpty ? nil : warning)
    }
}
