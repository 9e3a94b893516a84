public import Base

/// A power cut loses only what was not synced, so no node may find its write-ahead log damaged or
/// rolled back afterwards.
public enum SyncedDataSurvives {
    /// The log events with which a node reports lost data. They stand at the end of a line.
    private static let events = ["[storage.detected_damage]", "[storage.detected_rollback]"]
    /// After these faults a node may rightly miss data, or have a new log that looks like an old
    /// copy.
    private static let excuses: Set<NemesisKind> = [
        .wipe, .rollBack, .damage, .lyingSync, .addNode, .removeNode, .restore, .recover, .command,
        .wipeGroup,
    ]

    /// - Parameter faults: all that have affected the node so far.
    /// - Parameter lines: reads what the node has logged since it was last called. It is not called
    ///   for a node that had no power cut, or had one of the faults in `excuses`.
    public static func violation<Failure>(
        of node: NodeID, after faults: [FaultLog.Fault], at now: WorldTime,
        lines: () throws(Failure) -> [String]
    ) throws(Failure) -> Violation? {
        guard
            let cut = faults.last(where: { [.powerOffOne, .powerOffAll].contains($0.step.kind) }),
            !faults.contains(where: { excuses.contains($0.step.kind) }),
            let line = try lines().first(where: { events.contains(where: $0.hasSuffix) })
        else { return nil }
        var violation = Violation(
            "SyncedDataSurvives", "\(node) misses data after a power cut: \(line)")
        violation.times = cut.began...now
        return violation
    }
}
