internal import Base

/// A query that reads entries. It holds references to them, so a worker can answer it.
protocol EntryReading: HistoryReading {
    var answer: MessageAnswer { get }
}

extension EntryReading {
    func run() -> Bytes { answer.encoded() }
}

/// One page of a chat's log.
struct PageReading: EntryReading {
    static let pageEntriesMaximum = 200
    static let pageBytesMaximum = 512 << 10

    let entries: EntryLog
    /// The first entry that the user may read.
    let first: SequenceNumber
    let anchor: PageAnchor
    let limit: UInt16

    var answer: MessageAnswer { .page(entries: page(), head: head) }

    /// Whether the page starts among the newest entries. Apps ask for these when they open a chat,
    /// so they never wait for a worker.
    var isRecent: Bool {
        switch anchor {
        case .newest: true
        case .after(let seq), .before(let seq), .at(let seq):
            seq >= head || head.rawValue - seq.rawValue <= Self.pageEntriesMaximum
        }
    }

    private var head: SequenceNumber { entries.head }

    /// Entries around `anchor`, in ascending order, up to the limits of a page. A page has at least
    /// one entry if there is one to show.
    private func page() -> [ChatEntry] {
        let lowest = first.rawValue
        let head = self.head.rawValue
        guard lowest <= head else { return [] }
        let limit = min(max(Int(limit), 1), Self.pageEntriesMaximum)
        switch anchor {
        case .newest: return page(from: head, down: true, lowest: lowest, limit: limit)
        case .after(let seq):
            guard seq.rawValue < head else { return [] }
            let start = max(seq.rawValue + 1, lowest)
            return page(from: start, down: false, lowest: lowest, limit: limit)
        case .before(let seq):
            guard seq.rawValue > lowest else { return [] }
            let start = min(seq.rawValue - 1, head)
            return page(from: start, down: true, lowest: lowest, limit: limit)
        case .at(let seq):
            let centre = min(max(seq.rawValue, lowest), head)
            return page(around: centre, lowest: lowest, limit: limit)
        }
    }

    private func page(from start: UInt64, down: Bool, lowest: UInt64, limit: Int) -> [ChatEntry] {
        var window = PageWindow(at: start, entry(at: start), limit: limit)
        while down
            ? window.low > lowest && window.extendDown(entry(at: window.low - 1))
            : window.high < head.rawValue && window.extendUp(entry(at: window.high + 1))
        {}
        return entries(in: window)
    }

    private func page(around centre: UInt64, lowest: UInt64, limit: Int) -> [ChatEntry] {
        var window = PageWindow(at: centre, entry(at: centre), limit: limit)
        var (isDownOpen, isUpOpen) = (true, true)
        // Extend the shorter side first, so that the anchor stays in the middle if possible.
        while isDownOpen || isUpOpen {
            let prefersDown = centre - window.low <= window.high - centre
            if isDownOpen, prefersDown || !isUpOpen {
                isDownOpen = window.low > lowest && window.extendDown(entry(at: window.low - 1))
            } else {
                isUpOpen =
                    window.high < head.rawValue && window.extendUp(entry(at: window.high + 1))
            }
        }
        return entries(in: window)
    }

    private func entry(at seq: UInt64) -> ChatEntry {
        entries.entry(at: SequenceNumber(seq))
    }

    private func entries(in window: PageWindow) -> [ChatEntry] {
        var page: [ChatEntry] = []
        page.reserveCapacity(Int(window.high - window.low) + 1)
        for seq in window.low...window.high { page.append(entry(at: seq)) }
        return page
    }

}

/// The range of a page while it grows.
private struct PageWindow {
    private(set) var low: UInt64
    private(set) var high: UInt64
    private var entriesLeft: Int
    private var bytesLeft: Int

    init(at seq: UInt64, _ entry: ChatEntry, limit: Int) {
        low = seq
        high = seq
        entriesLeft = limit - 1
        bytesLeft = PageReading.pageBytesMaximum - entry.encodedBytesEstimate
    }

    /// Returns false and changes nothing if the page is full.
    mutating func extendDown(_ entry: ChatEntry) -> Bool {
        guard take(entry) else { return false }
        low -= 1
        return true
    }

    /// Returns false and changes nothing if the page is full.
    mutating func extendUp(_ entry: ChatEntry) -> Bool {
        guard take(entry) else { return false }
        high += 1
        return true
    }

    private mutating func take(_ entry: ChatEntry) -> Bool {
        let bytes = entry.encodedBytesEstimate
        guard entriesLeft > 0, bytes <= bytesLeft else { return false }
        entriesLeft -= 1
        bytesLeft -= bytes
        return true
    }
}
