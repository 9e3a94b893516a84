/// An approximate LRU cache with two generations. Used values move into the young generation. When
/// that is full, it replaces the old one.
struct AgingCache<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    private typealias Generation = [Key: (value: Value, bytes: Int)]

    /// The approximate memory that each value needs beyond its own bytes, for its key and its slot.
    private static var slotBytes: Int { 256 }

    private let bytesMaximum: Int
    private var young = Generation()
    private var old = Generation()
    private var youngBytes = 0

    init(bytesMaximum: Int) { self.bytesMaximum = bytesMaximum }

    mutating func use(_ key: Key) -> Value? {
        if let found = young[key] { return found.value }
        guard let found = old.removeValue(forKey: key) else { return nil }
        insert(found.value, for: key, bytes: found.bytes)
        return found.value
    }

    mutating func insert(_ value: Value, for key: Key, bytes: Int) {
        youngBytes += bytes + Self.slotBytes
        if youngBytes > bytesMaximum / 2 {
            (old, young, youngBytes) = (young, Generation(), bytes + Self.slotBytes)
        }
        young[key] = (value, bytes)
    }
}
