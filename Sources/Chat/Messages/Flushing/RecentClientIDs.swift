internal import Base

/// Bloom filters of the client ids that a replica has stored lately. They are not part of the
/// replicated state.
///
/// To detect a duplicate, the leader may have to search the history files for a message's id. Each
/// id contains the time at which it was made, so an id that is newer than all flushed ones needs no
/// search. But during an overload a message can be refused while the sender's later messages are
/// stored and flushed. Its retry then has an old id, and the leader would search in vain, just when
/// it has no time for that. The filters show that nearly all such ids were never stored.
///
/// Invariant: if the id of a stored post has a time after `assumedThrough`, one filter has it. An
/// id from a fast clock can move that time up to a minute ahead, which only costs searches.
struct RecentClientIDs: Sendable {
    /// All bits of an id lie in one word, so a test reads memory once.
    private struct Filter: Sendable {
        /// A full filter gives about one false positive in 200.
        private static var idsPerWord: Int { 4 }

        private var words: [UInt64]
        private(set) var count: Int = 0
        private(set) var newestID: WallTime = .zero

        init(capacity: Int) { words = Array(repeating: 0, count: capacity / Self.idsPerWord) }

        var isFull: Bool { count == words.count * Self.idsPerWord }

        mutating func insert(_ id: ClientMessageID) {
            let (word, bits) = place(of: id)
            words[word] |= bits
            (count, newestID) = (count + 1, max(newestID, id.time))
        }

        func mayContain(_ id: ClientMessageID) -> Bool {
            guard id.time <= newestID else { return false }
            let (word, bits) = place(of: id)
            return words[word] & bits == bits
        }

        /// The hash needs no secret seed, since a client whose ids collide only causes a needless
        /// search.
        private func place(of id: ClientMessageID) -> (word: Int, bits: UInt64) {
            let hash: UInt64 = withUnsafeBytes(of: (id.high, id.low)) { XXH64.hash($0) }
            var bits: UInt64 = 0
            // Each id sets four bits of its word, each chosen by six bits of the hash.
            for part: UInt64 in 0..<4 { bits |= 1 << ((hash >> (6 * part)) & 63) }
            return (Int(hash >> 32) % words.count, bits)
        }
    }

    /// Filters are needed only while ids arrive late. So they begin with an id whose time differs
    /// this much from log time. They end with the first post that comes `keptMilliseconds` after
    /// the last such id.
    private static var untimelyMilliseconds: UInt64 { 1_000 }
    private static var keptMilliseconds: Int64 { 60_000 }
    /// `capacities` and `filtersMaximum` together limit the filters to a million ids, in 2 MiB.
    private static var capacities: ClosedRange<Int> { 16...65_536 }
    private static var filtersMaximum: Int { 16 }

    /// Any id up to this time is assumed to be stored, because it may be missing from the filters.
    private var assumedThrough: WallTime = .zero
    /// The log time at which an id last differed from it by `untimelyMilliseconds` or more.
    private var lastUntimelyAt: WallTime = .zero
    /// The oldest first.
    private var filters: [Filter] = []

    /// No stored id has a later time.
    var newestID: WallTime { filters.reduce(assumedThrough) { max($0, $1.newestID) } }

    func mayContain(_ id: ClientMessageID) -> Bool {
        id.time <= assumedThrough || filters.contains { $0.mayContain(id) }
    }

    /// Ids up to this time may have been stored without `insert`.
    mutating func assumeAll(through time: WallTime) { assumedThrough = max(assumedThrough, time) }

    @inline(__always) mutating func insert(_ id: ClientMessageID, at now: WallTime) {
        if (now.milliseconds &- id.time.milliseconds).magnitude >= Self.untimelyMilliseconds {
            lastUntimelyAt = now
        } else if filters.isEmpty {
            return assumeAll(through: id.time)
        }
        addToFilter(id, at: now)
    }

    @inline(never) private mutating func addToFilter(_ id: ClientMessageID, at now: WallTime) {
        guard now.milliseconds &- lastUntimelyAt.milliseconds < Self.keptMilliseconds else {
            (assumedThrough, filters) = (max(newestID, id.time), [])
            return
        }
        if filters.last?.isFull != false { beginFilter(at: now) }
        filters[filters.count - 1].insert(id)
    }

    /// The new filter's size follows the recent rate, so that a quiet group needs little memory.
    private mutating func beginFilter(at now: WallTime) {
        let oldest: WallTime = now.advanced(byMilliseconds: -Self.keptMilliseconds)
        while let first = filters.first,
            first.newestID < oldest || filters.count == Self.filtersMaximum
        {
            assumeAll(through: filters.removeFirst().newestID)
        }
        let wanted: Int = filters.reduce(0) { $0 + $1.count } / 2
        let capacity: Int = min(max(wanted, Self.capacities.lowerBound), Self.capacities.upperBound)
        filters.append(Filter(capacity: capacity))
    }
}
