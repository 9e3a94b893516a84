import Base

/// A key of a `SlotTable`.
protocol SlotKey: Comparable, Sendable {
    /// The number that the table hashes. It is equal for equal keys, and nearly always different
    /// for others.
    var slotNumber: UInt64 { get }
}

/// A value in a `SlotTable`.
protocol SlotValue: Sendable {}

extension SlotValue {
    /// Calls `body` with this value in place. It is a method, because only a method call through
    /// optional chaining changes a value in its slot without a copy.
    @inline(__always)
    fileprivate mutating func hand<Result, Failure: Error>(
        to body: (inout Self) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try body(&self)
    }
}

/// A dictionary for large values that are changed many times per event.
///
/// This table changes a value in its slot, while a standard dictionary moves the whole value out
/// and back. A standard dictionary also pays for a hash that resists chosen keys, which is not
/// needed here, because clients choose no keys.
///
/// A *slot* is an element of the array of values. A hash table, the index, finds a key's slot, and
/// its elements are called *places*. It uses open addressing with linear probing, like `HashTable`.
/// Unlike there, a value keeps its slot when the index grows.
struct SlotTable<Key: SlotKey, Value: SlotValue>: Sendable {
    /// The slot for each place of the index; -1 if the place is free.
    private var index: [Int32] = []
    /// A hash is shifted right by this many bits to give a place of the index.
    private var shift: UInt64 = 64
    /// The key of each slot.
    private var keys: [Key] = []
    /// Slot `n` is element `n + 1`; the first element is nil, for keys that have no slot.
    private var slots: [Value?] = [nil]
    /// The slots that can be reused.
    private var free: [Int] = []
    /// The last look-up of `update`, because one frame updates its connection many times.
    private var recent: (key: Key, slot: Int)?

    var count: Int { keys.count - free.count }

    /// The number of slots, including free ones. A key never changes its slot.
    var slotsCount: Int { keys.count }

    /// The key in slot `0 ..< slotsCount`; nil if the slot is free.
    func key(inSlot slot: Int) -> Key? { slots[slot + 1] == nil ? nil : keys[slot] }

    /// Ascending. O(n log n).
    var sortedKeys: [Key] {
        keys.indices.filter { slots[$0 + 1] != nil }.map { keys[$0] }.sorted()
    }

    func contains(_ key: Key) -> Bool { slot(of: key) >= 0 }

    /// Reads a copy of a value, or changes the value in place. Cannot add or remove one.
    subscript(key: Key) -> Value? {
        get { slots[slot(of: key) + 1] }
        _modify {
            let slot = slot(of: key)
            yield &slots[slot + 1]
            invariant((slots[slot + 1] == nil) == (slot < 0), "a value added or removed in place")
        }
    }

    /// Reads or changes a value in place. Returns nil if there is none.
    ///
    /// Code that runs for each frame uses this. Measured: the subscript is a coroutine that
    /// allocates memory each time, and copies a value that is only read.
    @discardableResult
    mutating func update<Result, Failure: Error>(
        _ key: Key, _ body: (inout Value) throws(Failure) -> Result
    ) throws(Failure) -> Result? {
        let slot = recentSlot(of: key)
        return try slots[slot + 1]?.hand(to: body)
    }

    /// Adds a value, or replaces the one with this key.
    mutating func insert(_ value: Value, as key: Key) {
        recent = nil
        let known = slot(of: key)
        guard known < 0 else {
            slots[known + 1] = value
            return
        }
        let slot = free.popLast() ?? keys.count
        if slot == keys.count {
            slots.append(value)
            keys.append(key)
        } else {
            slots[slot + 1] = value
            keys[slot] = key
        }
        if count * 4 > index.count * 3 { rebuildIndex() } else { enter(slot) }
    }

    mutating func remove(_ key: Key) {
        recent = nil
        guard !index.isEmpty else { return }
        var hole = place(of: key)
        guard index[hole] >= 0 else { return }
        let slot = Int(index[hole])
        free.append(slot)
        slots[slot + 1] = nil
        index[hole] = -1
        // Move later entries back that a collision had displaced, so that no tombstones are needed.
        let mask = index.count - 1
        var next = (hole + 1) & mask
        while index[next] >= 0 {
            let first = firstPlace(of: keys[Int(index[next])])
            if (next - first) & mask >= (next - hole) & mask {
                index.swapAt(hole, next)
                hole = next
            }
            next = (next + 1) & mask
        }
    }

    // MARK: The index

    @inline(__always) private mutating func recentSlot(of key: Key) -> Int {
        if let recent, recent.key == key { return recent.slot }
        let found = slot(of: key)
        recent = (key, found)
        return found
    }

    /// The slot of `key`; negative if the table does not have it.
    private func slot(of key: Key) -> Int { index.isEmpty ? -1 : Int(index[place(of: key)]) }

    /// The place of `key`, or the free one for it.
    private func place(of key: Key) -> Int {
        var place = firstPlace(of: key)
        while index[place] >= 0, keys[Int(index[place])] != key {
            place = (place + 1) & (index.count - 1)
        }
        return place
    }

    /// Fibonacci hashing: the factor is 2^64 divided by the golden ratio.
    private func firstPlace(of key: Key) -> Int {
        Int(truncatingIfNeeded: (key.slotNumber &* 0x9E37_79B9_7F4A_7C15) &>> shift)
    }

    private mutating func enter(_ slot: Int) { index[place(of: keys[slot])] = Int32(slot) }

    private mutating func rebuildIndex() {
        let size = max(8, index.count * 2)
        index = [Int32](repeating: -1, count: size)
        shift = UInt64(64 - size.trailingZeroBitCount)
        for slot in keys.indices where slots[slot + 1] != nil { enter(slot) }
    }
}

extension ConnectionID: SlotKey {
    var slotNumber: UInt64 { rawValue }
}

extension ClientConnection: SlotValue {}
extension ClientSession: SlotValue {}
extension HTTPSession: SlotValue {}
extension SocketSession: SlotValue {}
