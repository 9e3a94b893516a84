internal import Base
internal import ChatTypes

/// The entries of one chat that a search must look at, by their `seq`. These are the flushed
/// entries that the search indexes of the history files name as possible matches, and the newer
/// entries whose text passes a quick test (`WordProbe`).
struct SearchCandidates {
    /// The stretches of the chat's log that are in memory and not yet indexed, the newest first.
    private let logs: [EntryLog]
    /// The first entry that the user may read.
    let first: UInt64
    /// `logs` have the entries after this one.
    private let indexedHead: UInt64
    /// The flushed entries that may match, and the messages with an edit in memory. The ranges are
    /// ascending and disjoint.
    private let listed: [Range<UInt64>]
    /// The entries in `listed` that may match through an edit, whatever their stored text is.
    private let edited: [Range<UInt64>]

    /// - Parameter indexed: the possible matches in this chat according to the search indexes; nil
    ///   if the indexes were not asked.
    /// - Parameter head: the last entry that the indexes cover.
    init(in chat: ReadableChat, indexed: [Range<UInt64>]?, through head: SequenceNumber) {
        var logs = chat.history.older.filter { $0.head > head }
        if chat.history.head > head { logs.insert(chat.history.newest, at: 0) }
        (self.logs, first, indexedHead) = (logs, chat.first.rawValue, head.rawValue)
        let flushed = 1..<head.rawValue + 1
        var ranges = indexed?.map { $0.clamped(to: flushed) } ?? [flushed]
        for log in logs {
            for place in 0..<log.amendments.count {
                let amendment = log.amendments[place].amendment
                guard amendment.action == .edit else { continue }
                ranges.append(amendment.target.rawValue..<amendment.target.rawValue + 1)
            }
        }
        listed = Self.joined(ranges)
        let isAmended = chat.history.end.amendments.last > .zero
        // A message whose edit may match has a range of one entry. Old entries without an index are
        // one range that begins at 1, and any of them may have such an edit (`IndexAnswer`).
        edited = isAmended ? Self.joined(ranges.filter { $0.lowerBound == 1 || $0.count == 1 }) : []
    }

    /// The same positions as ascending, disjoint ranges.
    private static func joined(_ ranges: [Range<UInt64>]) -> [Range<UInt64>] {
        guard ranges.count > 1 else { return ranges.first?.isEmpty == true ? [] : ranges }
        var joined: [Range<UInt64>] = []
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) where !range.isEmpty {
            if let last = joined.last, range.lowerBound <= last.upperBound {
                joined[joined.count - 1] = last.lowerBound..<max(last.upperBound, range.upperBound)
            } else {
                joined.append(range)
            }
        }
        return joined
    }

    func mayMatchThroughEdit(_ seq: SequenceNumber) -> Bool {
        let place = edited.indices.lowerBound { edited[$0].upperBound <= seq.rawValue }
        return place < edited.count && edited[place].contains(seq.rawValue)
    }

    var isEmpty: Bool { logs.isEmpty && listed.isEmpty }

    /// An upper bound for the newest candidate up to `seq`; 0 if there is none. It reads no entry.
    func lastPossible(upTo seq: UInt64) -> UInt64 {
        seq > indexedHead ? seq : lastListed(below: seq + 1)
    }

    private func lastListed(below end: UInt64) -> UInt64 {
        let count = listed.indices.lowerBound { listed[$0].lowerBound < end }
        return count == 0 ? 0 : min(listed[count - 1].upperBound, end) - 1
    }

    /// The newest candidate below `end`.
    func last(below end: SequenceNumber, for probe: WordProbe) -> SequenceNumber? {
        let nearest = lastListed(below: end.rawValue)
        let between = min(max(first, nearest + 1), end.rawValue)..<end.rawValue
        for place in logs.indices where !between.isEmpty {
            let found = logs[place].lastEntry(in: between) { probe.mayMatch(entry: $0) }
            if let found { return SequenceNumber(found) }
        }
        return nearest >= first ? SequenceNumber(nearest) : nil
    }
}
