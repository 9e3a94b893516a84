public import Base
import Settings

extension WriteAheadLog {
    /// Reads the log of any node as that node's next start would, for a tool that changes nothing.
    /// The newest intact segment header says whose log it is.
    ///
    /// - Returns: nil if the files have no segment.
    /// - Throws: if no header is intact, or the node would refuse the files.
    public static func inspect(
        _ stored: StoredFiles
    ) throws(LogStorageFailure) -> (
        groups: SortedMap<ReplicaGroupID, RecoveredGroup>, damage: [LogDamage]
    )? {
        var failure: LogStorageFailure?
        for name in stored.contents.keys.reversed()
        where SegmentNames.sequence(ofSegment: name) != nil {
            let owner: LogIdentity
            do throws(LogStorageFailure) {
                owner = try SegmentHeader.read(
                    from: stored.contents[name] ?? Bytes(), name: name,
                    formats: ClusterFormat.supported
                ).header.identity
            } catch {
                failure = failure ?? error
                continue
            }
            let recovery = try recover(
                from: stored, identity: owner, settings: LogStorageSettings(),
                random: SeededRandom(seed: 1))
            return (recovery.groups, recovery.damage)
        }
        if let failure { throw failure }
        return nil
    }
}
