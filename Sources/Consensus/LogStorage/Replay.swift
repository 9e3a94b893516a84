import Base
import Settings

/// Replays the records of the write-ahead log when a node starts, and keeps the state of each
/// replica group. It continues after a hole, which is a place where frames (written batches of
/// records) are missing.
struct Replay {
    private var groups = SortedMap<ReplicaGroupID, ReplayedGroup>()
    private let settings: LogStorageSettings
    /// The last hole, as the index of its cause in `LogHistory.damage`. Nil again once a segment's
    /// header has given the state of every group.
    private var hole: Int?
    private var isAtStart = true

    init(settings: LogStorageSettings) { self.settings = settings }

    /// For each group, its state without the entries, and where these are stored.
    var ledgers: SortedMap<ReplicaGroupID, GroupLedger> {
        var ledgers = SortedMap<ReplicaGroupID, GroupLedger>()
        for (group, state) in groups { ledgers[group] = state.ledger }
        return ledgers
    }

    /// Takes the groups' states from a segment's header. They are needed only at the start and
    /// after a hole. Otherwise the replayed records have led to the same states.
    mutating func meet(_ summaries: SortedMap<ReplicaGroupID, GroupSummary>) {
        guard isAtStart || hole != nil else { return }
        isAtStart = false
        hole = nil
        var updated = SortedMap<ReplicaGroupID, ReplayedGroup>()
        for (group, summary) in summaries {
            var state = groups[group] ?? ReplayedGroup()
            state.meet(summary)
            updated[group] = state
        }
        groups = updated
    }

    /// Records a hole at this point of the log. `number` is the index of its cause.
    mutating func meet(hole number: Int) {
        isAtStart = false
        hole = number
        for group in groups.keys { groups[group]?.meet(hole: number) }
    }

    /// - Returns: how the record contradicts earlier ones; nil if it does not.
    mutating func apply(_ record: StoredRecord, at place: RecordPlace) -> String? {
        guard let group = record.group else { return nil }
        switch record {
        case .created(_, let replica):
            var created = ReplayedGroup()
            if isPlanted(.recreatedGroupSeesOldRecords) {
                created = groups[group] ?? ReplayedGroup(hole: hole)
            }
            groups[group] = created
            groups[group]?.ledger.summary.replica = replica
            groups[group]?.ledger.summary.lastFrame = place.frame
            return nil
        case .removed:
            groups[group] = nil
            return nil
        case .entries, .hardState, .snapshot, .compacted, .confirmation:
            return groups[group, default: ReplayedGroup(hole: hole)].apply(record, at: place)
        }
    }

    /// Divides the groups into those whose last state is certain (`whole`), and those that may have
    /// lost records (`affected`).
    consuming func finish() -> Outcome {
        var outcome = Outcome()
        for (group, state) in groups {
            if let whole = state.finish() {
                outcome.whole[group] = whole
            } else {
                outcome.affected[group] = state
            }
        }
        return outcome
    }

    struct Outcome {
        var whole = SortedMap<ReplicaGroupID, (group: RecoveredGroup, ledger: GroupLedger)>()
        var affected = SortedMap<ReplicaGroupID, ReplayedGroup>()
    }
}

extension StoredRecord {
    /// Nil for a record that belongs to no group.
    var group: ReplicaGroupID? {
        switch self {
        case .entries(let group, _), .hardState(let group, _, _), .snapshot(let group, _, _),
            .compacted(let group, _, _), .created(let group, _), .removed(let group):
            group
        case .confirmation: nil
        }
    }
}
