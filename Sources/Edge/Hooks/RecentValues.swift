/// A table that forgets its older half when it is full.
struct RecentValues<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private typealias Half = [Key: (value: Value, weight: Int)]

    /// The most weight in each half. A value weighs 1, unless the caller gives it more because it
    /// is large.
    private static var weightMaximum: Int { 1 << 15 }

    /// Neither half is iterated, because a dictionary's order is random.
    private var newer = Half()
    private var older = Half()
    private var newerWeight = 0

    subscript(key: Key) -> Value? { (newer[key] ?? older[key])?.value }

    func contains(_ key: Key) -> Bool { self[key] != nil }

    mutating func set(_ value: Value, for key: Key, weight: Int = 1) {
        newerWeight -= newer.removeValue(forKey: key)?.weight ?? 0
        if newerWeight + weight > Self.weightMaximum {
            (older, newer, newerWeight) = (newer, [:], 0)
        }
        newer[key] = (value, weight)
        newerWeight += weight
    }

    mutating func insert(_ key: Key) where Value == Void {
        if newer.index(forKey: key) == nil { set((), for: key) }
    }

    /// Returns whether the table had the key.
    @discardableResult mutating func remove(_ key: Key) -> Bool {
        let (old, new) = (older.removeValue(forKey: key), newer.removeValue(forKey: key))
        newerWeight -= new?.weight ?? 0
        return old != nil || new != nil
    }
}
