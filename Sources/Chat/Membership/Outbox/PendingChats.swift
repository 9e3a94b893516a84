internal import Base

/// The chats that have changes in the outbox, as an ordered set.
///
/// It keeps neighbouring ids in short arrays. In one long array, each removal would move all later
/// chats, and emptying a large outbox would take quadratic time.
struct PendingChats: Sendable {
    private static let idsPerBucket: UInt64 = 1_024

    /// Each array is ascending, and none is empty.
    private var buckets: SortedMap<UInt64, [ChatID]> = SortedMap()

    mutating func insert(_ chat: ChatID) {
        let key = Self.bucket(of: chat)
        if buckets[key] == nil { buckets[key] = [] }
        buckets.update(key) { chats in
            let place = chats.lowerBound(of: chat)
            if place == chats.count || chats[place] != chat { chats.insert(chat, at: place) }
        }
    }

    mutating func remove(_ chat: ChatID) {
        let key = Self.bucket(of: chat)
        let isEmpty = buckets.update(key) { chats in
            let place = chats.lowerBound(of: chat)
            if place < chats.count, chats[place] == chat { chats.remove(at: place) }
            return chats.isEmpty
        }
        if isEmpty == true { buckets.removeValue(forKey: key) }
    }

    /// The first chats above `last`, ascending.
    func chats(after last: ChatID, limit: Int) -> [ChatID] {
        let first = buckets.lowerBound(of: Self.bucket(of: last))
        var found: [ChatID] = []
        for chats in buckets.values[first...] where found.count < limit {
            found += chats.drop { $0 <= last }.prefix(limit - found.count)
        }
        return found
    }

    private static func bucket(of chat: ChatID) -> UInt64 { chat.rawValue / idsPerBucket }
}
