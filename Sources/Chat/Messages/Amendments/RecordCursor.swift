internal import Base
internal import ChatTypes

/// Finds the amendments (edits, deletions, reactions and pins) that a message got before format 3.
/// The chat's index of amendments has a numbered record for each of these. Later amendments are in
/// an `AmendmentTree`, which this cursor does not read.
///
/// An amendment lies after its message. So the cursor reads the chat's records backwards, as far as
/// the oldest entry that it is asked about.
///
/// `load` reads from the history files. For an entry that cannot be read, its `FlushedPlace` is
/// thrown.
struct RecordCursor {
    /// The cursor also keeps the records for this many entries after the requested one, enough for
    /// a page on either side.
    private static let reach = 2 * UInt64(PageReading.pageEntriesMaximum)

    private let history: ChatHistory
    private let end: AmendmentPosition
    /// Records whose target has a higher `seq` are skipped. A request for such a target makes the
    /// cursor begin again at the newest record.
    private var highest = SequenceNumber.zero
    /// The records up to this number are not read yet.
    private var pending: UInt64 = 0
    /// The records that are not read yet lie at or before this entry.
    private var pendingThrough = SequenceNumber.zero
    /// The chunks of the index that were last loaded from a history file.
    private var block: [EntryChunk] = []
    /// The records that were read, by target, the newest first. Used only for lookups, so its order
    /// does not matter.
    private var found: [SequenceNumber: [AmendmentRecord]] = [:]

    /// - Parameter end: later amendments do not count.
    init(_ history: ChatHistory, asOf end: AmendmentPosition) {
        self.history = history
        self.end = end
    }

    /// The amendments of `target` that lie after `seq`, and perhaps earlier ones; the newest first.
    mutating func records(
        of target: SequenceNumber, after seq: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> [AmendmentRecord] {
        guard end.lastRecorded > seq else { return [] }
        if target > highest {
            highest = SequenceNumber(seq.rawValue + Self.reach)
            (pending, pendingThrough, found) = (end.recordedCount, end.lastRecorded, [:])
        }
        while pending > 0, pendingThrough > seq { try readNext(load) }
        return found[target] ?? []
    }

    mutating func summary(
        of target: SequenceNumber, _ load: ChunkLoader
    ) throws(FlushedPlace) -> AmendmentSummary {
        try records(of: target, after: target, load).reversed()
            .reduce(into: AmendmentSummary()) { $0.follow($1) }
    }

    private mutating func readNext(_ load: ChunkLoader) throws(FlushedPlace) {
        if let log = history.log(withAmendment: pending) {
            recordAmendment(log.amendments[Int(pending - log.base.amendments.count) - 1])
            pending -= 1
            if pending == log.base.amendments.count { pendingThrough = log.base.amendments.last }
            return
        }
        // History files store the index like a chat, with each record's number as its `seq`.
        let place = history.place(ofAmendment: pending)
        if !block.contains(where: { $0.contains(place.seq) }) { block = try load(place) }
        guard let chunk = block.first(where: { $0.contains(place.seq) }) else { throw place }
        do throws(DecodeFailure) {
            for record in try chunk.records(forTargetsUpTo: highest).reversed() {
                recordAmendment(record)
            }
        } catch {
            throw place
        }
        pending = chunk.first.rawValue - 1
    }

    private mutating func recordAmendment(_ record: AmendmentRecord) {
        pendingThrough = record.seq
        let target = record.amendment.target
        if target <= highest { found[target, default: []].append(record) }
    }
}
