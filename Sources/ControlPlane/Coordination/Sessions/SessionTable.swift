internal import Base
internal import ZooKeeperWire

/// All ZooKeeper sessions. A snapshot shares their memory until they change (copy-on-write). They
/// are split into 64 buckets, so that the first change after a snapshot copies only one bucket.
struct SessionTable: Sendable {
    private struct Key: RawRepresentable, Sendable {
        let rawValue: UInt64
        init(rawValue: UInt64) { self.rawValue = rawValue }
        init(_ id: CoordinationSessionID) { rawValue = UInt64(bitPattern: id.rawValue) }
        var id: CoordinationSessionID { CoordinationSessionID(Int64(bitPattern: rawValue)) }
    }

    private static let bucketsCount: UInt64 = 64

    private var buckets = [HashTable<Key, SessionState>](
        repeating: HashTable(), count: Int(bucketsCount))
    private(set) var count = 0

    subscript(id: CoordinationSessionID) -> SessionState? {
        get { buckets[Self.bucket(of: id)][Key(id)] }
        set {
            let bucket = Self.bucket(of: id)
            let before = buckets[bucket].count
            buckets[bucket][Key(id)] = newValue
            count += buckets[bucket].count - before
        }
    }

    /// Changes a session in place. Returns nil if there is none.
    mutating func update<Result>(
        _ id: CoordinationSessionID, _ body: (inout SessionState) -> Result
    ) -> Result? {
        buckets[Self.bucket(of: id)].update(Key(id), body)
    }

    /// All ids, ascending.
    var ids: [CoordinationSessionID] { buckets.flatMap { $0.sortedKeys().map(\.id) }.sorted() }

    private static func bucket(of id: CoordinationSessionID) -> Int {
        let raw = UInt64(bitPattern: id.rawValue)
        return Int((raw ^ raw >> 32) % bucketsCount)
    }
}
