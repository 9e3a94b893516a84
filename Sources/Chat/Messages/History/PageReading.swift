internal import Base
internal import ChatTypes
internal import MessageWire

/// Reads one page of a chat's log. `load` reads from the history files. If an entry cannot be read,
/// the methods throw a `FlushedPlace`, which says where in those files it should be.
struct PageReading: EntryReading {
    static let pageEntriesMaximum = 200
    static let pageBytesMaximum = 512 << 10

    let history: ChatHistory
    /// The first entry that the user may read.
    let first: SequenceNumber
    let user: UserID
    let anchor: PageAnchor
    let limit: UInt16
    /// Whether the page leaves out all entries that are not messages.
    var isOnlyMessages = false
    var threads = ThreadFilter.everything
    /// Tells how far the user has read each thread, which the page shows with the thread's first
    /// message. Nil unless the chat may have threads. On the heap, so that other readings stay
    /// small.
    @OnHeap var follower: ThreadFollower?

    /// Whether the event loop should try to answer this itself. Copying entries from memory takes
    /// less time than waking a worker thread. But a page that reaches back to flushed entries is
    /// not tried from memory, since the worker would have to begin again.
    var isQuick: Bool {
        guard let (start, range) = bounds else { return true }
        let flushedHead = history.flushedEnd.head.rawValue
        guard start > flushedHead else { return false }
        // A thread's replies may all be in memory even if they do not fill the page. Their number
        // therefore does not tell whether the page reaches flushed entries, so it is tried.
        if case .replies = threads { return true }
        let othersCount = UInt64(entriesMaximum - 1)
        let earlierCount = othersCount - min(othersCount / 2, range.upperBound - start)
        return range.lowerBound > flushedHead || start - flushedHead > earlierCount
    }

    private var entriesMaximum: Int { min(max(Int(limit), 1), Self.pageEntriesMaximum) }

    /// Entries around `anchor`, in ascending order, up to the limits of a page. A page has at least
    /// one entry if there is one to show.
    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        var cursor = EntryCursor(history)
        guard let (middle, range) = bounds else { return .page(entries: [], head: history.head) }
        // Shows each entry as it is now, after edits, deletions and reactions.
        var present = PresentEntries(history, to: user, from: first)
        present.follower = follower
        let limit = entriesMaximum
        var order = PageOrder(
            range: range, isOnlyMessages: isOnlyMessages, skipsReplies: threads == .withoutReplies)
        if case .replies(let message) = threads {
            guard message > .zero, message <= history.head else {
                return .refused(.invalidField("thread"))
            }
            let thread = try present.amendments.thread(of: message, load)
            // A member who joined after the thread's first message may still read its later
            // replies.
            guard message >= first || thread?.hasReply(from: first) == true else {
                return .refused(.invalidField("thread"))
            }
            let near = thread?.replies(around: middle, in: range, count: limit, of: history) ?? []
            order.listed = near.map(\.seq.rawValue)
            // History files keep copies of a thread's replies side by side, which saves reads.
            cursor.copies = try present.amendments.copies(of: near, load)
        } else {
            // The processor's own prefetching follows only the side of a page that grows forward.
            let earlierCount: UInt64 = min(UInt64(limit - 1), middle - range.lowerBound)
            history.prefetch((middle - earlierCount)..<(middle + 1))
        }
        return try entries(around: middle, limit: limit, in: order, cursor, &present, load)
    }

    private func entries(
        around middle: UInt64, limit: Int, in order: PageOrder, _ cursor: consuming EntryCursor,
        _ present: inout PresentEntries, _ load: ChunkLoader
    ) throws(FlushedPlace) -> MessageAnswer {
        // Each side has a cursor, so that neither makes the other one load its block again.
        var down = cursor
        var nearest = try order.position(upTo: middle, &down, load)
        if nearest == nil { nearest = try order.position(after: middle, &down, load) }
        guard let start = nearest else { return .page(entries: [], head: history.head) }
        var upper = [try present.show(try down.encoded(at: SequenceNumber(start), load), load)]
        var (up, lower) = (down, [EncodedEntry]())
        var bytesLeft = Self.pageBytesMaximum - Self.weight(of: upper[0])
        var below = try order.position(upTo: start - 1, &down, load)
        var above = try order.position(after: start, &up, load)
        // Most pages grow to one side only. That side's array becomes the page without a copy.
        if below == nil { upper.reserveCapacity(limit) } else { lower.reserveCapacity(limit) }
        // The shorter side grows first, so that the anchor stays in the middle if possible.
        while lower.count + upper.count < limit {
            let goesDown = below != nil && (above == nil || lower.count < upper.count)
            guard let seq = goesDown ? below : above else { break }
            let stored =
                goesDown
                ? try down.encoded(at: SequenceNumber(seq), load)
                : try up.encoded(at: SequenceNumber(seq), load)
            let entry = try present.show(stored, load)
            let weight = Self.weight(of: entry)
            let fits = weight <= bytesLeft
            if fits { bytesLeft -= weight }
            if goesDown {
                if fits { lower.append(entry) }
                below = fits ? try order.position(upTo: seq - 1, &down, load) : nil
            } else {
                if fits { upper.append(entry) }
                above = fits ? try order.position(after: seq, &up, load) : nil
            }
        }
        if lower.isEmpty { return .page(entries: upper, head: history.head) }
        lower.reverse()
        lower += upper
        return .page(entries: lower, head: history.head)
    }

    /// What the entry counts towards a page's size. The app's own JSON, `data`, counts four times,
    /// because it can have a JSON value in every two bytes, and a parser limits the number of
    /// values.
    private static func weight(of encoded: EncodedEntry) -> Int {
        if encoded.plainText != nil || encoded.plainReply != nil { return encoded.bytesCount + 20 }
        let entry = encoded.decoded
        return entry.encodedBytesEstimate + 3 * (entry.data?.count ?? 0)
    }

    /// The entry at which the page begins, and how far it may grow; nil if it is empty.
    private var bounds: (start: UInt64, range: ClosedRange<UInt64>)? {
        let (lowest, head) = (first.rawValue, history.head.rawValue)
        guard lowest <= head else { return nil }
        switch anchor {
        case .newest: return (head, lowest...head)
        case .after(let seq):
            guard seq.rawValue < head else { return nil }
            let start = max(seq.rawValue + 1, lowest)
            return (start, start...head)
        case .before(let seq):
            guard seq.rawValue > lowest else { return nil }
            let start = min(seq.rawValue - 1, head)
            return (start, lowest...start)
        case .at(let seq): return (min(max(seq.rawValue, lowest), head), lowest...head)
        }
    }
}

/// Finds the first entry that a member may read, and the digest of the entry before it. Only
/// gateways of format 7 ask for that.
struct StartReading: EntryReading {
    let history: ChatHistory
    let first: SequenceNumber

    var isQuick: Bool { true }

    func answer(_ load: ChunkLoader) throws(FlushedPlace) -> MessageAnswer {
        let before = SequenceNumber(first.rawValue - 1)
        var cursor = EntryCursor(history)
        return .start(
            first, digestBefore: before == .zero ? 0 : try cursor.entry(at: before, load).digest)
    }
}
