/// A map from ids to values for frequent lookups, with open addressing, linear probing and
/// Fibonacci hashing.
///
/// The keys are dense numbers that this program assigns, which one multiplication spreads evenly.
/// Clients cannot choose them, so the hash needs no seed, and the same changes lead to the same
/// table on every machine. The table cannot be iterated, since the order of its slots depends on
/// earlier insertions and removals. `sortedKeys` lists the keys.
///
/// Growing moves all values at once (some 20 ns each). Call `reserve` if you expect many values and
/// must not stall the event loop.
public struct HashTable<Key: RawRepresentable & Sendable, Value>
where Key.RawValue: FixedWidthInteger & UnsignedInteger {
    /// The key of each slot, valid only where there is a value.
    @usableFromInline var keys: [UInt64] = []
    /// The value of each slot. The number of slots is a power of two, and at most three quarters
    /// are used.
    @usableFromInline var values: [Value?] = []
    /// Whether each slot has a value. Comparing a large value with nil would copy it.
    @usableFromInline var isUsed: [Bool] = []
    /// How far `home` shifts a hash to the right to get a slot's index: 64 minus log2 of the number
    /// of slots.
    @usableFromInline var shift: UInt64 = 64
    @usableFromInline var storedCount = 0

    @inlinable public init() {}

    @inlinable public var count: Int { storedCount }
    @inlinable public var isEmpty: Bool { count == 0 }
    /// The memory of the slots, without what the values refer to.
    public var allocatedBytes: Int {
        keys.count * (MemoryLayout<UInt64>.stride + MemoryLayout<Value?>.stride + 1)
    }

    @inlinable
    public func contains(_ key: Key) -> Bool { count > 0 && isUsed[slot(of: UInt64(key.rawValue))] }

    /// The value of `key`. Setting nil removes it.
    @inlinable
    public subscript(key: Key) -> Value? {
        get {
            guard count > 0 else { return nil }
            return values[slot(of: UInt64(key.rawValue))]
        }
        set {
            if let newValue {
                insert(newValue, forKey: key)
            } else {
                removeValue(forKey: key)
            }
        }
    }

    /// Changes a value in place. Creates it with `fallback` if there is none.
    @inlinable
    public subscript(key: Key, default fallback: @autoclosure () -> Value) -> Value {
        get { self[key] ?? fallback() }
        _modify {
            if !contains(key) { insert(fallback(), forKey: key) }
            let slot = slot(of: UInt64(key.rawValue))
            guard var value = values[slot].take() else { unreachable("a value just made") }
            defer { values[slot] = value }
            yield &value
        }
    }

    /// Changes the value of `key` in place. Returns nil if there is none.
    @inlinable
    public mutating func update<Result>(_ key: Key, _ body: (inout Value) -> Result) -> Result? {
        guard count > 0 else { return nil }
        let slot = slot(of: UInt64(key.rawValue))
        guard var value = values[slot].take() else { return nil }
        defer { values[slot] = value }
        return body(&value)
    }

    @discardableResult @inlinable
    public mutating func removeValue(forKey key: Key) -> Value? {
        guard count > 0 else { return nil }
        var hole = slot(of: UInt64(key.rawValue))
        guard let removed = values[hole].take() else { return nil }
        storedCount -= 1
        // Move entries back that a collision had displaced past the hole, so that no deletion marks
        // are needed.
        let mask = values.count - 1
        var next = (hole + 1) & mask
        while isUsed[next] {
            let home = home(of: keys[next])
            if (next - home) & mask >= (next - hole) & mask {
                keys[hole] = keys[next]
                values.swapAt(hole, next)
                hole = next
            }
            next = (next + 1) & mask
        }
        isUsed[hole] = false
        return removed
    }

    /// Reserves capacity for `count` values at once.
    @inlinable
    public mutating func reserve(_ count: Int) {
        var size = max(values.count, 8)
        while size * 3 / 4 < count { size *= 2 }
        if size > values.count { resize(to: size) }
    }

    @inlinable public mutating func removeAll() { self = HashTable() }

    /// Returns all keys in ascending order.
    @inlinable
    public func sortedKeys() -> [Key] {
        let raw = values.indices.filter { isUsed[$0] }.map { keys[$0] }.sorted()
        return raw.compactMap { Key(rawValue: Key.RawValue(truncatingIfNeeded: $0)) }
    }

    @inlinable
    mutating func insert(_ value: consuming Value, forKey key: Key) {
        if count >= values.count / 4 * 3 { reserve(count + 1) }
        let raw = UInt64(key.rawValue)
        let slot = slot(of: raw)
        if !isUsed[slot] {
            isUsed[slot] = true
            keys[slot] = raw
            storedCount += 1
        }
        values[slot] = value
    }

    /// Returns the slot of `key`, or the free one where it belongs.
    @inlinable
    func slot(of key: UInt64) -> Int {
        var slot = home(of: key)
        while isUsed[slot], keys[slot] != key { slot = (slot &+ 1) & (isUsed.count &- 1) }
        return slot
    }

    /// Returns the preferred slot of `key`: the top bits of its product with 2^64 / golden ratio
    /// (Knuth, The Art of Computer Programming 3, §6.4).
    @inlinable
    func home(of key: UInt64) -> Int {
        Int(truncatingIfNeeded: (key &* 0x9E37_79B9_7F4A_7C15) &>> shift)
    }

    @inlinable
    mutating func resize(to size: Int) {
        let (oldKeys, oldValues) = (keys, values)
        keys = [UInt64](repeating: 0, count: size)
        values = [Value?](repeating: nil, count: size)
        isUsed = [Bool](repeating: false, count: size)
        shift = UInt64(64 - size.trailingZeroBitCount)
        for (key, value) in zip(oldKeys, oldValues) where value != nil {
            let slot = slot(of: key)
            keys[slot] = key
            isUsed[slot] = true
            values[slot] = value
        }
    }
}

extension HashTable: Sendable where Value: Sendable {}
