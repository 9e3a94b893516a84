import Base

/// The state of one group while recovery replays its records.
///
/// A hole is a place where frames (written batches of records) of the write-ahead log are missing.
/// They may have contained a vote, or entries that replaced others. So after a hole the group's
/// state is uncertain (`isUncertain`), until a segment's header repeats it.
struct ReplayedGroup {
    /// The group's term, vote, snapshot and range of entries. While the state is uncertain, this
    /// has only what the records since the hole say.
    var ledger = GroupLedger()
    /// The entries up to the ledger's last index, without a gap. Older ones may have been removed
    /// with their segments.
    private var entries: [LogEntry] = []
    /// The greatest term of this replica in any intact record or header.
    private var greatestTerm = Term.zero
    /// The hole to report as the cause if something is missing, as an index into
    /// `LogHistory.damage`.
    private(set) var hole: Int?
    private var isUncertain = false
    /// Whether a second hole has come while the state was uncertain. Its records may have replaced
    /// the `entries` that were found between the two holes.
    private var isStale = false
    /// The state just before the hole; nil unless the state is uncertain.
    private var known: Known?
    /// The last complete log that the group is known to have had: a snapshot, and the entries after
    /// it without a gap.
    private var earlier: Known?

    /// The group's log as it was at one point of the replay.
    private struct Known {
        let ledger: GroupLedger
        let entries: [LogEntry]

        /// The entries that follow `snapshot` in this log; nil if the log cannot be shown to
        /// continue that snapshot.
        func entries(behind snapshot: SnapshotReference?) -> [LogEntry]? {
            guard let snapshot else {
                return entries.first?.index == LogIndex(1) ? entries : nil
            }
            let isOwn = ledger.summary.snapshot == snapshot
            let link = entries.first { $0.index >= snapshot.index }
            guard let link, let first = entries.first else { return nil }
            if link.index == snapshot.index, link.term == snapshot.term {
                return Array(entries.dropFirst(first.index.distance(to: link.index) + 1))
            }
            return isOwn && link.index == snapshot.index.next ? entries : nil
        }
    }

    /// - Parameter hole: the hole after which the group first appears; nil if there is none.
    init(hole: Int? = nil) {
        self.hole = hole
        isUncertain = hole != nil
    }

    // MARK: Certain and uncertain

    /// Records a hole at this point of the log. `number` is its index in `LogHistory.damage`.
    mutating func meet(hole number: Int) {
        guard !isUncertain else {
            isStale = true
            return
        }
        known = Known(ledger: ledger, entries: entries)
        if isWhole { earlier = known }
        hole = number
        isUncertain = true
        ledger = GroupLedger()
        entries = []
    }

    /// Takes the group's state from a segment's header, which ends the uncertainty after a hole.
    mutating func meet(_ summary: GroupSummary) {
        if let known, known.ledger.summary.isSame(as: summary) {
            // The group's last record is the same as before the hole, so the hole had none of its
            // records.
            ledger = known.ledger
            entries = known.entries
            if isWhole { hole = nil }
        } else {
            let isSameReplica = known.map { $0.ledger.summary.replica == summary.replica } ?? true
            if !isSameReplica { self = ReplayedGroup(hole: hole) }
            // Keep the entries found since the hole only if they are the end of the group's log.
            if entries.last?.index != summary.lastIndex
                || ledger.summary.lastFrame != summary.lastFrame
            {
                entries = []
            }
            ledger = GroupLedger(summary)
        }
        greatestTerm = max(greatestTerm, summary.term)
        known = nil
        isUncertain = false
        isStale = false
    }

    /// Whether all entries after the snapshot are here.
    private var isWhole: Bool {
        guard !isUncertain else { return false }
        let summary = ledger.summary
        guard let first = entries.first else {
            return summary.lastIndex <= max(ledger.snapshotIndex, summary.baseIndex)
        }
        return first.index <= ledger.snapshotIndex.next
    }

    // MARK: Records

    /// - Returns: how the record contradicts earlier ones; nil if it does not.
    mutating func apply(_ record: StoredRecord, at place: RecordPlace) -> String? {
        let objection =
            isUncertain ? applyUnchecked(record) : applyChecked(record, in: place.segment)
        ledger.summary.lastFrame = place.frame
        return objection
    }

    private mutating func applyChecked(_ record: StoredRecord, in segment: UInt64) -> String? {
        switch record {
        case .entries(_, let new): return append(new, in: segment)
        case .hardState(_, let term, let vote): recordHardState(term, vote)
        case .snapshot(_, let snapshot, let keepsSuffix):
            return install(snapshot, keepsSuffix: keepsSuffix)
        case .compacted(_, let through, let term): return compact(through: through, term: term)
        case .created, .removed, .confirmation: break
        }
        return nil
    }

    /// Applies a record after a hole, where there is no certain state that it could contradict.
    private mutating func applyUnchecked(_ record: StoredRecord) -> String? {
        if isStale {
            isStale = false
            entries = []
        }
        switch record {
        case .entries(_, let new):
            join(new)
        case .hardState(_, let term, let vote): recordHardState(term, vote)
        case .snapshot(_, let snapshot, let keepsSuffix):
            if snapshot.index >= ledger.snapshotIndex { ledger.summary.snapshot = snapshot }
            if !keepsSuffix { entries = [] }
        case .compacted, .created, .removed, .confirmation: break
        }
        return nil
    }

    private mutating func recordHardState(_ term: Term, _ vote: NodeID?) {
        ledger.summary.term = term
        ledger.summary.vote = vote
        greatestTerm = max(greatestTerm, term)
    }

    private mutating func append(_ new: [LogEntry], in segment: UInt64) -> String? {
        if let objection = ledger.objection(toFirst: new[0].index) { return objection }
        ledger.replaceSuffix(by: new, in: segment)
        join(new)
        return nil
    }

    /// Appends `new`, which replaces all entries from its first index on.
    private mutating func join(_ new: [LogEntry]) {
        greatestTerm = max(greatestTerm, new[new.count - 1].term)
        let first = new[0].index
        guard let oldest = entries.first?.index, let last = entries.last?.index, oldest < first,
            first <= last.next
        else {
            entries = new
            return
        }
        entries.removeLast(max(0, entries.count - oldest.distance(to: first)))
        entries.append(contentsOf: new)
    }

    private mutating func install(_ snapshot: SnapshotReference, keepsSuffix: Bool) -> String? {
        guard snapshot.index >= ledger.snapshotIndex else {
            return "a snapshot at \(snapshot.index) after one at \(ledger.snapshotIndex)"
        }
        guard !keepsSuffix || snapshot.index <= ledger.summary.lastIndex else {
            return "a snapshot at \(snapshot.index) of a log up to \(ledger.summary.lastIndex)"
        }
        ledger.install(snapshot, keepsSuffix: keepsSuffix)
        if !keepsSuffix { entries = [] }
        return nil
    }

    private mutating func compact(through index: LogIndex, term: Term) -> String? {
        guard index <= ledger.snapshotIndex, index >= ledger.summary.baseIndex else {
            return "compaction to \(index) at a snapshot at \(ledger.snapshotIndex)"
        }
        ledger.compact(through: index, term: term)
        entries.removeFirst(entries.prefix { $0.index <= index }.count)
        return nil
    }

    // MARK: The end

    /// The group's state after its last record; nil if records or entries may be missing.
    func finish() -> (group: RecoveredGroup, ledger: GroupLedger)? {
        guard isWhole else { return nil }
        var (ledger, entries) = (ledger, entries)
        let summary = ledger.summary
        if entries.first?.index != summary.baseIndex.next, let snapshot = summary.snapshot {
            // The oldest entries were removed with their segments. The log needs a base: the index
            // and term just before its first entry. So the oldest remaining entry becomes the base
            // if the snapshot covers it, and otherwise the snapshot does.
            if let oldest = entries.first, oldest.index <= snapshot.index {
                ledger.compact(through: oldest.index, term: oldest.term)
                entries.removeFirst()
            } else if summary.baseIndex < snapshot.index {
                ledger.compact(through: snapshot.index, term: snapshot.term)
            }
        }
        let base = ledger.summary.baseIndex
        guard entries.count == base.distance(to: summary.lastIndex) else { return nil }
        var group = RecoveredGroup(
            replica: summary.replica, term: summary.term, vote: summary.vote,
            snapshot: summary.snapshot)
        let retained = summary.snapshot.map { base.distance(to: $0.index) } ?? 0
        group.retained = Array(entries.prefix(retained))
        group.entries = Array(entries.dropFirst(retained))
        group.baseIndex = base
        group.baseTerm = ledger.summary.baseTerm
        return (group, ledger)
    }
}

// MARK: What can be saved

extension ReplayedGroup {
    /// The last replica id that is known for the group.
    var lastKnownReplica: ReplicaID {
        [known, earlier].compactMap { $0?.ledger.summary.replica }
            .reduce(ledger.summary.replica) { $0 == .none ? $1 : $0 }
    }

    /// The state with which a new replica can begin after damage: the newest snapshot, the entries
    /// that provably followed it, and the greatest term that the old replica is known to have had.
    /// It has no vote, because the new replica has not voted yet.
    func salvage(as replica: ReplicaID) -> RecoveredGroup {
        let snapshot = [earlier, known].compactMap { $0?.ledger.summary.snapshot }
            .reduce(ledger.summary.snapshot) { newest, other in
                newest.map { $0.index >= other.index ? $0 : other } ?? other
            }
        let own = Known(ledger: ledger, entries: entries)
        let candidates = [earlier, own].compactMap { $0?.entries(behind: snapshot) }
        let saved = candidates.max { $0.count < $1.count } ?? []
        var term = max(greatestTerm, snapshot?.term ?? .zero)
        for entry in saved { term = max(term, entry.term) }
        return RecoveredGroup(replica: replica, term: term, snapshot: snapshot, entries: saved)
    }
}
