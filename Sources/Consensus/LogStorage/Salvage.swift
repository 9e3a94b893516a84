import Base
import Settings

/// What recovery can save of a damaged write-ahead log. Everything that is saved is written into a
/// new segment. A replica that may have forgotten a vote or an entry (`LogHistory.affected`) gets a
/// new replica id, so that Raft no longer counts on it.
struct Salvage {
    private(set) var groups: SortedMap<ReplicaGroupID, RecoveredGroup>
    /// Where each group's entries lie after `rewrite`.
    private(set) var ledgers = SortedMap<ReplicaGroupID, GroupLedger>()
    /// The state of each group before its entries, for the new segment's header.
    private(set) var summaries = SortedMap<ReplicaGroupID, GroupSummary>()
    let damage: [LogDamage]
    private let settings: LogStorageSettings

    /// - Parameter random: for the ids of new replicas.
    init(_ history: LogHistory, settings: LogStorageSettings, random: SeededRandom) {
        self.settings = settings
        damage = history.damage
        groups = history.groups
        // Drop the entries that a snapshot covers. They only served followers that are a little
        // behind.
        for group in groups.keys {
            guard let whole = groups[group] else { continue }
            groups[group] = RecoveredGroup(
                replica: whole.replica, term: whole.term, vote: whole.vote,
                snapshot: whole.snapshot, entries: whole.entries)
        }
        var random = random
        for (group, state) in history.affected {
            groups[group] = salvage(state, as: ReplicaID(max(1, random.next())))
        }
    }

    private func salvage(_ state: ReplayedGroup, as replica: ReplicaID) -> RecoveredGroup {
        var saved = state.salvage(as: replica)
        if isPlanted(.oldReplicaIdKeptAfterDamage) {
            saved.replica = state.lastKnownReplica
        }
        if isPlanted(.termForgottenInSalvage) {
            saved.term = saved.entries.last?.term ?? saved.snapshot?.term ?? .zero
        }
        return saved
    }

    /// The batches that write the entries of all saved groups into one new segment.
    ///
    /// - Parameter first: the sequence number of the first batch. On disk, a batch is a *frame*.
    mutating func rewrite(into segment: UInt64, from first: UInt64) -> [LogHistory.Batch] {
        var frame = first
        var batches: [LogHistory.Batch] = []
        for (group, saved) in groups {
            var summary = GroupSummary(replica: saved.replica)
            summary.lastFrame = first - 1
            summary.term = saved.term
            summary.vote = saved.vote
            summary.snapshot = saved.snapshot
            summary.baseIndex = saved.baseIndex
            summary.baseTerm = saved.baseTerm
            summary.lastIndex = saved.baseIndex
            summaries[group] = summary
            var ledger = GroupLedger(summary)
            for piece in saved.entries.pieces(of: settings.batchBytesMaximum) {
                let entries = Array(piece)
                ledger.replaceSuffix(by: entries, in: segment)
                ledger.summary.lastFrame = frame
                batches.append(
                    LogHistory.Batch(
                        records: [.entries(group, entries)],
                        payloadBytes: StoredRecord.bytesMaximum(of: entries)))
                frame += 1
            }
            ledgers[group] = ledger
        }
        return batches
    }
}
