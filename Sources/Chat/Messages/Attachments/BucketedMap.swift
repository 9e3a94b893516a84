internal import Base

/// A map from ids to values, divided into 256 buckets. The buckets are copy-on-write arrays. So
/// after a snapshot has taken a copy of the map, the next change copies only one bucket.
///
/// Its order is the same on all replicas: by the id's last byte, then by the id.
struct BucketedMap<Key: Identifier, Value: Sendable>: Sendable where Key.RawValue == UInt64 {
    private static var bucketsCount: Int { 256 }

    /// Empty until the first value is stored.
    private var buckets: [SortedMap<Key, Value>] = []
    private(set) var count = 0

    init() {}

    var isEmpty: Bool { count == 0 }

    private static func bucket(of key: Key) -> Int { Int(UInt8(truncatingIfNeeded: key.rawValue)) }

    subscript(key: Key) -> Value? {
        get { buckets.isEmpty ? nil : buckets[Self.bucket(of: key)][key] }
        set {
            if buckets.isEmpty { buckets = Array(repeating: SortedMap(), count: Self.bucketsCount) }
            let bucket = Self.bucket(of: key)
            count -= buckets[bucket].count
            buckets[bucket][key] = newValue
            count += buckets[bucket].count
        }
    }

    /// Changes a value in place. Nil if the key has no value.
    @discardableResult
    mutating func update<Result>(_ key: Key, _ body: (inout Value) -> Result) -> Result? {
        buckets.isEmpty ? nil : buckets[Self.bucket(of: key)].update(key, body)
    }

    func visitAll(_ body: (Key, Value) -> Void) {
        for bucket in buckets {
            for (key, value) in bucket { body(key, value) }
        }
    }
}
