internal import Base

/// Finds the slot of a znode, which is its index in `ZnodeTree.nodes`, by the znode's path.
///
/// It consists of 256 hash indexes, so that growing one of them rehashes only a few entries and
/// never stalls the node. Snapshots do not contain it.
struct PathIndex: Sendable {
    private var buckets = [HashIndex](repeating: HashIndex(), count: 256)

    static func hash(_ path: Bytes) -> UInt64 {
        var hasher = Hasher()
        path.withUnsafeBytes { hasher.combine(bytes: $0) }
        return UInt64(bitPattern: Int64(hasher.finalize()))
    }

    /// Returns the slot with this hash for which `matches` returns true.
    func slot(of hash: UInt64, where matches: (UInt32) -> Bool) -> UInt32? {
        buckets[Self.bucket(of: hash)].find(UInt32(truncatingIfNeeded: hash), where: matches)
    }

    /// - Precondition: the index does not contain the slot.
    mutating func insert(_ slot: UInt32, hash: UInt64) {
        buckets[Self.bucket(of: hash)].insert(slot, hash: UInt32(truncatingIfNeeded: hash))
    }

    /// - Precondition: the index contains the slot.
    mutating func remove(_ slot: UInt32, hash: UInt64) {
        buckets[Self.bucket(of: hash)].remove(slot, hash: UInt32(truncatingIfNeeded: hash))
    }

    private static func bucket(of hash: UInt64) -> Int { Int(hash >> 56) }
}
