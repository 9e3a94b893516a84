import Base
import ChatWire

/// Reads a chat backwards, to find the last entry that this client has reported to its app and that
/// the cluster still has.
///
/// A restore or a recovery cuts a chat's log short, and new entries then reuse the lost numbers.
/// Each entry has a digest, which tells it from such a new entry. If the last reported entry
/// still has the same digest, nothing up to it was lost. Otherwise the search ends at the last
/// entry whose time is not after that of the reported one, because times never decrease within a
/// chat.
struct RestoreSearch: Sendable {
    /// Identifies an entry across a restore.
    struct Checkpoint: Sendable {
        let seq: SequenceNumber
        let time: WallTime
        /// Nil if the client has not seen the entry. Then `time` is an upper bound.
        let digest: UInt64?
    }

    /// The last entry that the client has reported to the app.
    let reported: Checkpoint
    /// The next page ends before this position.
    private(set) var before: SequenceNumber

    /// Usually nothing was lost, so the first page needs only the last reported entry.
    var pageLimit: Int { before == reported.seq.next ? 1 : Page.limitMaximum }

    init(for reported: Checkpoint) {
        self.reported = reported
        before = reported.seq.next
    }

    /// Returns the last entry that has survived; nil if the search needs another page.
    mutating func receive(_ page: EntryPage) -> Checkpoint? {
        let entries = page.entries.filter { $0.seq < before && $0.seq > .zero }
        if let entry = entries.last(where: hasSurvived) { return Checkpoint(entry) }
        if let first = entries.first {
            before = first.seq
            if before.rawValue > 1 { return nil }
        }
        // No entry that this user may read has survived, so the result is the position before them,
        // or the chat's end if that is lower.
        let seq = min(SequenceNumber(before.rawValue - 1), page.head)
        return Checkpoint(seq: seq, time: reported.time, digest: nil)
    }

    private func hasSurvived(_ entry: EntryFrame) -> Bool {
        if entry.seq == reported.seq, let digest = reported.digest { return entry.digest == digest }
        return entry.time <= reported.time
    }
}

extension RestoreSearch.Checkpoint {
    init(_ entry: EntryFrame) { self.init(seq: entry.seq, time: entry.time, digest: entry.digest) }
}
