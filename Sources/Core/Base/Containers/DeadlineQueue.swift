/// A queue of deadlines, the earliest first. Equal ones keep the order in which they were set.
///
/// Each key has at most one deadline. Setting one costs O(log n), cancelling O(1): a cancelled
/// entry stays in the heap until it is the first one or until half of the heap is cancelled.
public struct DeadlineQueue<Key: Hashable & Sendable>: Sendable {
    @usableFromInline
    struct Entry: Sendable {
        @usableFromInline let nanoseconds: Int64
        /// Counts the calls of `set`. It orders equal deadlines, and tells a key's current entry
        /// from its cancelled ones.
        @usableFromInline let sequence: UInt64
        @usableFromInline let key: Key

        @inlinable
        init(nanoseconds: Int64, sequence: UInt64, key: Key) {
            self.nanoseconds = nanoseconds
            self.sequence = sequence
            self.key = key
        }

        @inlinable
        func isBefore(_ other: Entry) -> Bool {
            (nanoseconds, sequence) < (other.nanoseconds, other.sequence)
        }
    }

    /// A binary heap. Its first entry is never cancelled.
    @usableFromInline var heap: [Entry] = []
    /// The sequence number of each key's current entry. It is never iterated, because the order of
    /// a dictionary is random.
    @usableFromInline var sequences: [Key: UInt64] = [:]
    @usableFromInline var nextSequence: UInt64 = 0

    @inlinable public init() {}

    /// The number of keys with a deadline.
    @inlinable public var count: Int { sequences.count }
    @inlinable public var isEmpty: Bool { sequences.isEmpty }

    /// The earliest deadline.
    @inlinable public var earliestNanoseconds: Int64? { heap.first?.nanoseconds }

    @inlinable public func contains(_ key: Key) -> Bool { sequences[key] != nil }

    /// Sets the deadline of `key` and replaces an earlier one.
    @inlinable
    public mutating func set(_ key: Key, atNanoseconds nanoseconds: Int64) {
        sequences[key] = nextSequence
        let entry = Entry(nanoseconds: nanoseconds, sequence: nextSequence, key: key)
        nextSequence += 1
        if heap.first?.key == key {
            heap[0] = entry
            siftDown(from: 0)
            dropCancelled()
        } else {
            heap.append(entry)
            siftUp(from: heap.count - 1)
            compactIfDue()
        }
    }

    /// Cancels the deadline of `key`. Returns false if there was none.
    @discardableResult @inlinable
    public mutating func cancel(_ key: Key) -> Bool {
        guard sequences.removeValue(forKey: key) != nil else { return false }
        if heap[0].key == key { dropCancelled() } else { compactIfDue() }
        return true
    }

    /// Removes and returns the earliest key that is due at `now`, or nil if none is.
    @inlinable
    public mutating func popDue(atNanoseconds now: Int64) -> Key? {
        guard let first = heap.first, first.nanoseconds <= now else { return nil }
        removeFirst()
        sequences[first.key] = nil
        dropCancelled()
        return first.key
    }

    @inlinable
    public mutating func removeAll() {
        heap = []
        sequences = [:]
    }

    @inlinable
    func isCancelled(_ entry: Entry) -> Bool { sequences[entry.key] != entry.sequence }

    @inlinable
    mutating func dropCancelled() {
        // If the heap has only one entry for each key, it has no cancelled entries.
        while heap.count > sequences.count, isCancelled(heap[0]) { removeFirst() }
        compactIfDue()
    }

    /// Removes all cancelled entries once they are the majority. The margin of 64 keeps a small
    /// heap from being rebuilt all the time.
    @inlinable
    mutating func compactIfDue() {
        guard heap.count > 2 * sequences.count + 64 else { return }
        let sequences = sequences
        heap.removeAll { sequences[$0.key] != $0.sequence }
        for index in stride(from: heap.count / 2 - 1, through: 0, by: -1) { siftDown(from: index) }
    }

    @inlinable
    mutating func removeFirst() {
        heap.swapAt(0, heap.count - 1)
        heap.removeLast()
        siftDown(from: 0)
    }

    @inlinable
    mutating func siftUp(from start: Int) {
        var child = start
        while child > 0 {
            let parent = (child - 1) / 2
            guard heap[child].isBefore(heap[parent]) else { return }
            heap.swapAt(child, parent)
            child = parent
        }
    }

    @inlinable
    mutating func siftDown(from start: Int) {
        var parent = start
        while true {
            let (left, right) = (2 * parent + 1, 2 * parent + 2)
            var smallest = parent
            if left < heap.count, heap[left].isBefore(heap[smallest]) { smallest = left }
            if right < heap.count, heap[right].isBefore(heap[smallest]) { smallest = right }
            guard smallest != parent else { return }
            heap.swapAt(parent, smallest)
            parent = smallest
        }
    }
}
