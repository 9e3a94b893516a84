internal import Base
internal import MembershipWire

/// A hash index from a key, such as a name, to a place: an index in an array of users or chats. It
/// does not store the keys, but reads them from the array. It is split into buckets, so that
/// growing moves few entries at a time.
///
/// Each process seeds its hashes differently, so clients cannot choose keys that collide.
struct LookupTable<Key: Hashable>: Sendable {
    private var buckets = [HashIndex](repeating: HashIndex(), count: 256)

    /// - Parameter keyAt: the key of the element at a place.
    func place(of key: Key, keyAt: (Int) -> Key?) -> Int? {
        let (bucket, hash) = Self.hash(key)
        return buckets[bucket].find(hash) { keyAt(Int($0)) == key }.map { Int($0) }
    }

    /// Returns false and changes nothing if the key exists.
    mutating func insert(_ place: Int, for key: Key, keyAt: (Int) -> Key?) -> Bool {
        let (bucket, hash) = Self.hash(key)
        guard buckets[bucket].find(hash, where: { keyAt(Int($0)) == key }) == nil else {
            return false
        }
        buckets[bucket].insert(UInt32(place), hash: hash)
        return true
    }

    /// The lookup for elements that have several keys. The caller keeps these up to date with `add`
    /// and `remove`.
    func place(of key: Key, where hasKey: (Int) -> Bool) -> Int? {
        let (bucket, hash) = Self.hash(key)
        return buckets[bucket].find(hash) { hasKey(Int($0)) }.map { Int($0) }
    }

    mutating func add(_ place: Int, for key: Key) {
        let (bucket, hash) = Self.hash(key)
        buckets[bucket].insert(UInt32(place), hash: hash)
    }

    /// - Precondition: the place was added for this key.
    mutating func remove(_ place: Int, for key: Key) {
        let (bucket, hash) = Self.hash(key)
        buckets[bucket].remove(UInt32(place), hash: hash)
    }

    /// Makes room for about this many keys, so that nothing moves while they are added.
    mutating func reserve(_ count: Int) {
        for bucket in buckets.indices { buckets[bucket].reserve(count / buckets.count) }
    }

    private static func hash(_ key: Key) -> (bucket: Int, hash: UInt32) {
        var hasher = Hasher()
        hasher.combine(key)
        let hash = hasher.finalize()
        return (hash >> 32 & 255, UInt32(truncatingIfNeeded: hash))
    }
}

extension MembershipMachine {
    func index(named name: AccountName) -> Int? {
        names.place(of: name) { AccountName(users[$0].name) }
    }

    /// Gives a name to the user who is added next. Returns false if it is taken.
    mutating func reserve(_ name: AccountName) -> Bool {
        names.insert(users.count, for: name) { [users] in AccountName(users[$0].name) }
    }

    /// The index in `chats` of the direct chat of two users.
    func index(of pair: DirectPair) -> Int? { directs.place(of: pair) { DirectPair(chats[$0]) } }

    /// Registers the chat that is added next as the direct chat of two users. Returns false if they
    /// have one already.
    mutating func reserve(_ pair: DirectPair) -> Bool {
        directs.insert(chats.count, for: pair) { [chats] in DirectPair(chats[$0]) }
    }
}
