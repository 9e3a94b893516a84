import Base

/// The result of replaying the write-ahead log when a node starts: the state of each group, and any
/// damage.
///
/// The log consists of frames, each of which is one written batch of records. A *hole* is a place
/// where frames are missing or unusable.
struct LogHistory {
    struct Batch {
        let records: [StoredRecord]
        let payloadBytes: Int
    }

    /// The groups that have lost nothing.
    private(set) var groups = SortedMap<ReplicaGroupID, RecoveredGroup>()
    /// For each of `groups`, which terms its entries have and in which segments they lie.
    private(set) var ledgers = SortedMap<ReplicaGroupID, GroupLedger>()
    /// The groups that may have lost a vote or an entry in a hole.
    private(set) var affected = SortedMap<ReplicaGroupID, ReplayedGroup>()
    /// Empty if the log is intact.
    private(set) var damage: [LogDamage]
    /// The last batches, which may never have been synced, and so may be only in the kernel's
    /// cache. Recovery writes them again into a new segment.
    private(set) var tail: [Batch] = []
    private var ledgersBeforeTail: SortedMap<ReplicaGroupID, GroupLedger>?
    private var replay: Replay

    /// - Parameter segment: where the batches that may never have been synced are written again.
    init(of reader: LogReader, tailInto segment: UInt64) {
        damage = reader.damage
        replay = Replay(settings: reader.settings)
        let durable = reader.newest.durableFrame
        for piece in reader.pieces {
            // A header has each group's state at the start of its segment. A hole's `number` is the
            // index of its cause in `damage`.
            switch piece {
            case .header(let header): replay.meet(header.groups)
            case .hole(let number): replay.meet(hole: number)
            case .frame(let frame, let source):
                let isTail = frame.sequence > durable
                if isTail { ledgersBeforeTail = ledgersBeforeTail ?? replay.ledgers }
                let records = apply(frame, of: source, at: isTail ? segment : source)
                if isTail {
                    tail.append(Batch(records: records, payloadBytes: frame.payload.count))
                }
            }
        }
        finish(at: reader.newest.name)
    }

    /// Replays a frame that was read from the segment `source`. `segment` is where its records will
    /// lie from now on.
    private mutating func apply(
        _ frame: Frame, of source: UInt64, at segment: UInt64
    ) -> [StoredRecord] {
        do throws(DecodeFailure) {
            let records = try frame.records()
            let place = RecordPlace(segment: segment, frame: frame.sequence)
            for record in records {
                guard let objection = replay.apply(record, at: place) else { continue }
                recordObjection(objection, frame, source)
                // The objection counts as a hole. After a hole the group's state is unknown, so
                // the record can now be applied.
                _ = replay.apply(record, at: place)
            }
            return records
        } catch {
            recordObjection("\(error)", frame, source)
            return []
        }
    }

    /// Reports a frame whose checksum is right, but whose records cannot be decoded or contradict
    /// earlier ones. It counts as a hole in the log.
    private mutating func recordObjection(_ objection: String, _ frame: Frame, _ source: UInt64) {
        damage.append(
            LogDamage(SegmentNames.segment(source), offset: frame.offset, objection))
        replay.meet(hole: damage.count - 1)
    }

    private mutating func finish(at newest: FileName) {
        let before = ledgersBeforeTail ?? replay.ledgers
        ledgersBeforeTail = before
        let outcome = replay.finish()
        for (group, whole) in outcome.whole {
            groups[group] = whole.group
            ledgers[group] = whole.ledger
        }
        affected = outcome.affected
        for (group, state) in affected {
            if state.hole == nil, damage.isEmpty {
                damage.append(LogDamage(newest, offset: 0, "entries of \(group) are missing"))
            }
            damage[state.hole ?? damage.count - 1].affected.append(group)
        }
    }

    /// The state of each group before `tail`, for the header of the new segment.
    var summariesBeforeTail: SortedMap<ReplicaGroupID, GroupSummary> {
        var summaries = SortedMap<ReplicaGroupID, GroupSummary>()
        for (group, ledger) in ledgersBeforeTail ?? SortedMap() {
            summaries[group] = ledger.summary
        }
        return summaries
    }
}
