internal import Base
internal import MessageWire

/// Steps through the entries for a page, which is the answer to one read of a chat's history, and
/// skips those that the page leaves out. `load` reads from the history files. If an entry cannot be
/// read, the methods throw where it is stored (`FlushedPlace`).
struct PageOrder {
    /// The positions (`seq`) that the page may have.
    let range: ClosedRange<UInt64>
    let isOnlyMessages: Bool
    /// Whether the page leaves out the replies in threads.
    let skipsReplies: Bool
    /// For the page of a thread: all entries that it may have, ascending.
    var listed: [UInt64]?

    /// The newest entry at or before `seq` that the page may show.
    @inline(__always)
    func position(
        upTo seq: UInt64, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> UInt64? {
        guard seq >= range.lowerBound else { return nil }
        if let listed { return listed[..<listed.indices.lowerBound { listed[$0] <= seq }].last }
        guard isOnlyMessages || skipsReplies else { return seq }
        let found = try last(upTo: seq, &cursor, load)
        return range.contains(found) ? found : nil
    }

    /// The oldest entry after `seq` that the page may show.
    @inline(__always)
    func position(
        after seq: UInt64, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> UInt64? {
        guard seq < range.upperBound else { return nil }
        if let listed { return listed[listed.indices.lowerBound { listed[$0] <= seq }...].first }
        if skipsReplies { return try firstOutsideThreads(after: seq, &cursor, load) }
        guard isOnlyMessages else { return seq + 1 }
        let found = try cursor.firstMessage(after: SequenceNumber(seq), load)?.rawValue
        return found.flatMap { range.contains($0) ? $0 : nil }
    }

    /// Like `position(upTo:)`, but it ignores `range`, and returns 0 if there is no such entry.
    private func last(
        upTo seq: UInt64, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> UInt64 {
        var found = SequenceNumber(seq)
        if isOnlyMessages { found = try cursor.lastMessage(upTo: found, load) ?? .zero }
        guard skipsReplies, found > .zero, let streak = try cursor.stored(at: found, load).streak
        else { return found.rawValue }
        let start = min(found, isOnlyMessages ? streak.ofMessages : streak.ofEntries).rawValue
        guard start > 1 else { return 0 }
        guard isOnlyMessages else { return start - 1 }
        return try cursor.lastMessage(upTo: SequenceNumber(start - 1), load)?.rawValue ?? 0
    }

    /// The first entry of the page after `seq`, skipping replies in threads. Consecutive replies
    /// form a streak. Each reply stores where its streak begins (`ReplyStreak`), but not where it
    /// ends. So this probes positions ever further ahead and looks back from each, which skips n
    /// replies in about 2 log n steps.
    private func firstOutsideThreads(
        after seq: UInt64, _ cursor: inout EntryCursor, _ load: ChunkLoader
    ) throws(FlushedPlace) -> UInt64? {
        // The page has no entry after `seq` and at or before `low`.
        var (low, step, nearest): (UInt64, UInt64, UInt64?) = (seq, 1, nil)
        while low < nearest.map({ $0 - 1 }) ?? range.upperBound {
            let probe = nearest.map { low + ($0 - low) / 2 } ?? min(low + step, range.upperBound)
            let found = try last(upTo: probe, &cursor, load)
            if found > low { nearest = found } else { (low, step) = (probe, step &* 2) }
        }
        return nearest
    }
}
