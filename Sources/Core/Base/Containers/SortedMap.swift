/// A map that iterates in the order of its keys, which is the same on every replica and in every
/// process, unlike that of a dictionary.
///
/// It consists of two parallel sorted arrays. A lookup is a binary search, an insertion at the end
/// is O(1), and any other insertion moves all later elements.
public struct SortedMap<Key: Comparable & Sendable, Value: Sendable>: Sendable {
    @usableFromInline var sortedKeys: [Key] = []
    @usableFromInline var orderedValues: [Value] = []

    @inlinable public init() {}

    /// Ascending.
    @inlinable public var keys: [Key] { sortedKeys }
    /// In the order of their keys.
    @inlinable public var values: [Value] { orderedValues }
    @inlinable public var count: Int { sortedKeys.count }
    @inlinable public var isEmpty: Bool { sortedKeys.isEmpty }
    @inlinable public var first: (key: Key, value: Value)? {
        isEmpty ? nil : (sortedKeys[0], orderedValues[0])
    }
    @inlinable public var last: (key: Key, value: Value)? {
        isEmpty ? nil : (sortedKeys[count - 1], orderedValues[count - 1])
    }

    @inlinable
    public subscript(key: Key) -> Value? {
        get {
            let index = lowerBound(of: key)
            return index < sortedKeys.count && sortedKeys[index] == key ? orderedValues[index] : nil
        }
        set {
            let index = lowerBound(of: key)
            let found = index < sortedKeys.count && sortedKeys[index] == key
            switch (newValue, found) {
            case (let value?, true): orderedValues[index] = value
            case (let value?, false):
                sortedKeys.insert(key, at: index)
                orderedValues.insert(value, at: index)
            case (nil, true):
                sortedKeys.remove(at: index)
                orderedValues.remove(at: index)
            case (nil, false): break
            }
        }
    }

    /// Changes a value in place. Creates it with `fallback` if there is none.
    @inlinable
    public subscript(key: Key, default fallback: @autoclosure () -> Value) -> Value {
        get { self[key] ?? fallback() }
        _modify {
            let index = lowerBound(of: key)
            if index == sortedKeys.count || sortedKeys[index] != key {
                sortedKeys.insert(key, at: index)
                orderedValues.insert(fallback(), at: index)
            }
            yield &orderedValues[index]
        }
    }

    /// Changes the value of `key` in place. Returns nil if there is none.
    @inlinable
    public mutating func update<Result>(_ key: Key, _ body: (inout Value) -> Result) -> Result? {
        let index = lowerBound(of: key)
        guard index < sortedKeys.count, sortedKeys[index] == key else { return nil }
        return body(&orderedValues[index])
    }

    /// Changes all values in place, in the order of their keys.
    @inlinable
    public mutating func updateEach(_ body: (Key, inout Value) -> Void) {
        for index in sortedKeys.indices { body(sortedKeys[index], &orderedValues[index]) }
    }

    @discardableResult @inlinable
    public mutating func removeValue(forKey key: Key) -> Value? {
        let index = lowerBound(of: key)
        guard index < sortedKeys.count, sortedKeys[index] == key else { return nil }
        sortedKeys.remove(at: index)
        return orderedValues.remove(at: index)
    }

    /// Removes pairs from the smallest key on, while `condition` returns true for them.
    @inlinable
    public mutating func removePrefix(while condition: (Key, Value) -> Bool) {
        var end = 0
        while end < count, condition(sortedKeys[end], orderedValues[end]) { end += 1 }
        guard end > 0 else { return }
        sortedKeys.removeFirst(end)
        orderedValues.removeFirst(end)
    }

    @inlinable
    public mutating func removeAll() {
        sortedKeys = []
        orderedValues = []
    }

    @inlinable
    public mutating func reserveCapacity(_ count: Int) {
        sortedKeys.reserveCapacity(count)
        orderedValues.reserveCapacity(count)
    }

    /// Like the subscript, but much cheaper if the key is greater than all others.
    @inlinable
    public mutating func append(_ value: Value, forKey key: Key) {
        guard sortedKeys.last.map({ $0 < key }) ?? true else { return self[key] = value }
        sortedKeys.append(key)
        orderedValues.append(value)
    }

    /// Makes room for one more pair. A full map grows by only an eighth, to save memory.
    @inlinable
    public mutating func reserveOneMore() {
        sortedKeys.reserveOneMore()
        orderedValues.reserveOneMore()
    }

    /// Returns the position of the first key that is not less than `key`.
    @inlinable
    public func lowerBound(of key: Key) -> Int {
        sortedKeys.withUnsafeBufferPointer { keys in keys.indices.lowerBound { keys[$0] < key } }
    }
}

extension SortedMap: Sequence {
    /// The pairs in the order of their keys.
    public struct Iterator: IteratorProtocol, Sendable {
        @usableFromInline let map: SortedMap
        @usableFromInline var index = 0

        @inlinable
        init(_ map: SortedMap) { self.map = map }

        @inlinable
        public mutating func next() -> (key: Key, value: Value)? {
            guard index < map.count else { return nil }
            defer { index += 1 }
            return (map.sortedKeys[index], map.orderedValues[index])
        }
    }

    @inlinable
    public func makeIterator() -> Iterator { Iterator(self) }

    @inlinable public var underestimatedCount: Int { count }
}

extension SortedMap: Equatable where Value: Equatable {}
extension SortedMap: Hashable where Key: Hashable, Value: Hashable {}
