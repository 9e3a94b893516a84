internal import Base
internal import ChatTypes

/// The entries of one chat that a search must look at. It passes over all others.
struct SearchCandidates {
    /// The entries in memory, the newest first.
    private let logs: [EntryLog]
    /// The first entry that the user may read.
    private let first: UInt64
    /// Sealed entries that may match, and messages with an edit in memory. Ascending, and apart.
    private var listed: [Range<UInt64>] = []

    /// - Parameter indexed: the answer of the indexes; nil if there is none.
    init(in history: ChatHistory, from first: SequenceNumber, indexed: [Range<UInt64>]?) {
        logs = history.newest.count > 0 ? [history.newest] + history.older : history.older
        self.first = first.rawValue
        let sealed = 1..<history.sealedEnd.head.rawValue + 1
        var ranges = indexed?.map { $0.clamped(to: sealed) } ?? [sealed]
        for log in logs {
            for place in 0..<log.amendments.count {
                let amendment = log.amendments[place].amendment
                guard amendment.action == .edit else { continue }
                ranges.append(amendment.target.rawValue..<amendment.target.rawValue + 1)
            }
        }
        for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) where !range.isEmpty {
            if let last = listed.last, range.lowerBound <= last.upperBound {
                listed[listed.count - 1] = last.lowerBound..<max(last.upperBound, range.upperBound)
            } else {
                listed.append(range)
            }
        }
    }

    var isEmpty: Bool { logs.isEmpty && listed.isEmpty }

    /// The newest candidate below `end`.
    func last(below end: SequenceNumber, for matcher: WordMatcher) -> SequenceNumber? {
        let count = listed.indices.lowerBound { listed[$0].lowerBound < end.rawValue }
        let nearest = count == 0 ? 0 : min(listed[count - 1].upperBound, end.rawValue) - 1
        let between = min(max(first, nearest + 1), end.rawValue)..<end.rawValue
        for place in logs.indices where !between.isEmpty {
            let found = logs[place].lastEntry(in: between) { content in
                guard let text = ChatEntry.text(in: content) else { return false }
                // The names of files stand in a JSON object after the text.
                let rest = content[(ChatEntry.textOffset + text.count)...]
                return matcher.mayMatch(text) || rest.contains(UInt8(ascii: "{"))
            }
            if let found { return SequenceNumber(found) }
        }
        return nearest >= first ? SequenceNumber(nearest) : nil
    }
}
