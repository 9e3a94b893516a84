import Base

/// One replica group's Raft state without its entries. The header of each segment of the
/// write-ahead log has one for every group.
struct GroupSummary: Hashable, Sendable {
    /// The id of this node's replica of the group.
    var replica = ReplicaID.none
    /// The number of the last frame (one written batch of records) with a record of the group.
    /// Recovery uses it to tell whether the group wrote anything into frames that are lost.
    var lastFrame: UInt64 = 0
    var term = Term.zero
    var vote: NodeID?
    var snapshot: SnapshotReference?
    /// Entries up to this index are compacted. `baseTerm` is the term of the entry at this index.
    var baseIndex = LogIndex.zero
    var baseTerm = Term.zero
    /// The last entry's index; `baseIndex` if there is none.
    var lastIndex = LogIndex.zero

    /// Whether the group wrote nothing between the two summaries. `baseIndex` is not compared,
    /// because removing old segments also drops entries, without any record.
    func isSame(as other: GroupSummary) -> Bool {
        replica == other.replica && lastFrame == other.lastFrame && term == other.term
            && vote == other.vote && snapshot == other.snapshot && lastIndex == other.lastIndex
    }

    func encode(into writer: inout ByteWriter) {
        writer.write(replica.rawValue)
        writer.write(lastFrame)
        writer.write(term.rawValue)
        writer.writeOptional(vote) { $0.write($1.rawValue) }
        writer.writeOptional(snapshot) { $1.encode(into: &$0) }
        writer.write(baseIndex.rawValue)
        writer.write(baseTerm.rawValue)
        writer.write(lastIndex.rawValue)
    }

    init(replica: ReplicaID = .none) { self.replica = replica }

    init(from reader: inout ByteReader) throws(DecodeFailure) {
        replica = ReplicaID(try reader.read())
        lastFrame = try reader.read()
        term = Term(try reader.read())
        vote = try reader.readOptional { reader throws(DecodeFailure) in
            NodeID(try reader.read())
        }
        snapshot = try reader.readOptional { reader throws(DecodeFailure) in
            try SnapshotReference(from: &reader)
        }
        baseIndex = LogIndex(try reader.read())
        baseTerm = Term(try reader.read())
        lastIndex = LogIndex(try reader.read())
        let snapshotIndex = snapshot?.index ?? .zero
        guard baseIndex <= snapshotIndex, snapshotIndex <= lastIndex,
            lastIndex.rawValue < LogLimits.numbersEnd
        else {
            throw .invalid(
                what: "log \(baseIndex)...\(lastIndex), snapshot \(snapshotIndex)",
                offset: reader.offset)
        }
    }
}

/// The segment and frame that contain a record.
struct RecordPlace {
    let segment: UInt64
    let frame: UInt64
}

/// What the log remembers of one group without keeping its entries: which terms they have and in
/// which segments they lie. Both are run-length encoded: a *run* is a stretch of entries with the
/// same term, or in the same segment.
///
/// - Runs are ordered by their first index. Each reaches to the next one, the last to `lastIndex`.
/// - A later entry never lies in an earlier segment.
/// - Term runs cover `baseIndex + 1 ... lastIndex`. Segment runs cover at least the entries after
///   the snapshot.
struct GroupLedger: Hashable, Sendable {
    struct TermRun: Hashable, Sendable {
        var first: LogIndex
        let term: Term
    }
    struct SegmentRun: Hashable, Sendable {
        let first: LogIndex
        let segment: UInt64
    }

    var summary: GroupSummary
    private(set) var termRuns: [TermRun] = []
    private(set) var segmentRuns: [SegmentRun] = []

    init(_ summary: GroupSummary = GroupSummary()) { self.summary = summary }

    var snapshotIndex: LogIndex { summary.snapshot?.index ?? .zero }

    /// The oldest segment with an entry that the group's snapshot does not cover; nil if there is
    /// none.
    var oldestSegment: UInt64? {
        summary.lastIndex > snapshotIndex ? segmentRuns.first?.segment : nil
    }

    /// The term of the entry at `index`; nil outside of `baseIndex ... lastIndex`.
    func term(at index: LogIndex) -> Term? {
        guard index <= summary.lastIndex else { return nil }
        if index == summary.baseIndex { return summary.baseTerm }
        return termRuns.last { $0.first <= index }?.term
    }

    /// Why entries that begin at `first` cannot be appended; nil if they can.
    func objection(toFirst first: LogIndex) -> String? {
        let last = summary.lastIndex
        if first > last.next { return "entries from \(first) after \(last)" }
        if first <= max(snapshotIndex, summary.baseIndex) {
            return "entries from \(first) below a snapshot at \(snapshotIndex)"
        }
        return nil
    }

    mutating func replaceSuffix(by entries: [LogEntry], in segment: UInt64) {
        let first = entries[0].index
        while let run = termRuns.last, run.first >= first { termRuns.removeLast() }
        while let run = segmentRuns.last, run.first >= first { segmentRuns.removeLast() }
        for entry in entries where termRuns.last?.term != entry.term {
            termRuns.append(TermRun(first: entry.index, term: entry.term))
        }
        if segmentRuns.last?.segment != segment {
            segmentRuns.append(SegmentRun(first: first, segment: segment))
        }
        summary.lastIndex = entries[entries.count - 1].index
    }

    /// Records a snapshot. With `keepsSuffix` the entries after it stay; otherwise the log is
    /// emptied.
    mutating func install(_ snapshot: SnapshotReference, keepsSuffix: Bool) {
        summary.snapshot = snapshot
        guard keepsSuffix else {
            summary.lastIndex = snapshot.index
            compact(through: snapshot.index, term: snapshot.term)
            termRuns = []
            segmentRuns = []
            return
        }
        while segmentRuns.count > 1, segmentRuns[1].first <= snapshot.index.next {
            segmentRuns.removeFirst()
        }
        if summary.lastIndex <= snapshot.index { segmentRuns = [] }
    }

    mutating func compact(through index: LogIndex, term: Term) {
        summary.baseIndex = index
        summary.baseTerm = term
        while termRuns.count > 1, termRuns[1].first <= index.next { termRuns.removeFirst() }
        if index >= summary.lastIndex {
            termRuns = []
        } else if let run = termRuns.first, run.first <= index {
            termRuns[0].first = index.next
        }
    }

    // MARK: Applying records

    /// Updates the ledger with `record`, and returns the record as it must be written to disk; nil
    /// if it changes nothing.
    mutating func apply(_ record: WriteAheadLogRecord, at place: RecordPlace) -> StoredRecord? {
        let stored = stored(record, in: place.segment)
        if stored != nil { summary.lastFrame = place.frame }
        return stored
    }

    private mutating func stored(
        _ record: WriteAheadLogRecord, in segment: UInt64
    ) -> StoredRecord? {
        switch record {
        case .replicaCreated(let group, let replica):
            invariant(replica != .none, "a copy of \(group) without an id")
            self = GroupLedger(GroupSummary(replica: replica))
            return .created(group, replica)
        case .replicaRemoved(let group):
            self = GroupLedger()
            return .removed(group)
        case .entries(let group, let entries):
            invariant(!entries.isEmpty, "no entries for \(group)")
            let objection = objection(toFirst: entries[0].index)
            invariant(objection == nil, "\(group): \(objection ?? "")")
            replaceSuffix(by: entries, in: segment)
            return .entries(group, entries)
        case .hardState(let group, let term, let vote):
            summary.term = term
            summary.vote = vote
            return .hardState(group, term: term, vote: vote)
        case .snapshotInstalled(let group, let index, let term, let file):
            guard index >= snapshotIndex, index >= summary.baseIndex else { return nil }
            let snapshot = SnapshotReference(index: index, term: term, file: file)
            let keepsSuffix = self.term(at: index) == term
            install(snapshot, keepsSuffix: keepsSuffix)
            return .snapshot(group, snapshot, keepsSuffix: keepsSuffix)
        case .compacted(let group, let through):
            invariant(
                through <= snapshotIndex, "\(group) compacted to \(through) at \(snapshotIndex)")
            guard through > summary.baseIndex, let term = term(at: through) else { return nil }
            compact(through: through, term: term)
            return .compacted(group, through: through, term: term)
        }
    }
}
