import Base

/// A backup completes while a majority of each group is unharmed. The folder passes
/// `restore --check` from then on, also after a backup that failed.
enum BackupsComplete {
    private static let name = "BackupsComplete"

    static func finding(in record: RunRecord) -> Finding? {
        let backups = record.history.calls(.backup)
        guard !backups.isEmpty else { return nil }
        let failed = backups.filter { $0.outcome == .fail && hadMajorities($0, record.log) }.map {
            Violation(
                name, "a backup failed although each group had a majority: \($0.output.json)",
                in: $0)
        }
        let refused = record.history.calls(.command).filter {
            $0.key == LossCall.backupCheck && $0.outcome == .fail
        }.map { Violation(name, "the backup cannot be restored: \($0.output.json)", in: $0) }
        let count = backups.count { $0.outcome == .ok }
        return Finding(
            name, count: backups.count,
            lookedAt: "\(backups.count) backups, \(count) complete", failed + refused)
    }

    /// Whether a majority of each group's voters was unharmed for the whole call.
    private static func hadMajorities(_ call: Call, _ log: FaultLog) -> Bool {
        let times = call.invoked...(call.completed ?? call.invoked)
        let harmed =
            log.faults.filter {
                $0.began <= times.upperBound && $0.ended ?? times.upperBound >= times.lowerBound
            }.flatMap(\.harmed) + log.ends.filter { times.contains($0.at) }.map(\.node)
        let numbers = harmed.map { JSONValue.integer(Int64($0.rawValue)) }
        return (call.input.array ?? []).compactMap(\.array).allSatisfy { voters in
            voters.count(where: numbers.contains) * 2 < voters.count
        }
    }
}
