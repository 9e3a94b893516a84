internal import Base

/// An index from each user to the user's chats in this group, so that a chat list need not look at
/// other users' chats. It is derived from the chats' members, so snapshots do not contain it.
///
/// Most users have few chats in a group, so one array, a bucket, serves many users. An array for
/// each user would take several times the memory, and building them would take a third of a node's
/// start-up time.
struct UserChats: Sendable {
    private struct Pair: Comparable, Sendable {
        let user: UserID
        let chat: ChatID

        static func < (left: Pair, right: Pair) -> Bool {
            left.user == right.user ? left.chat < right.chat : left.user < right.user
        }
    }

    /// Builds the index while a snapshot is loaded, from members in any order.
    struct Builder {
        private var table = UserChats()

        mutating func add(_ chat: ChatID, of user: UserID) {
            table.buckets[UserChats.bucket(of: user)].append(Pair(user: user, chat: chat))
        }

        mutating func take() -> UserChats {
            for bucket in table.buckets.indices where table.buckets[bucket].count > 1 {
                table.buckets[bucket].sort()
            }
            return table
        }
    }

    private static let bucketsCount: UInt64 = 4_096

    /// Each bucket is sorted. A change moves pairs of one bucket only.
    private var buckets = [[Pair]](repeating: [], count: Int(bucketsCount))

    /// The number of pairs of a user and a chat.
    var count: Int { buckets.reduce(0) { $0 + $1.count } }

    /// The user's chats, ascending.
    subscript(user: UserID) -> [ChatID] {
        let pairs = buckets[Self.bucket(of: user)]
        let start = pairs.indices.lowerBound { pairs[$0].user < user }
        let end = (start..<pairs.count).lowerBound { pairs[$0].user == user }
        return pairs[start..<end].map { $0.chat }
    }

    /// Adds or removes a chat. Does nothing if the list agrees already.
    mutating func set(_ chat: ChatID, of user: UserID, isMember: Bool) {
        let (bucket, pair) = (Self.bucket(of: user), Pair(user: user, chat: chat))
        let place = buckets[bucket].indices.lowerBound { buckets[bucket][$0] < pair }
        let isPresent = place < buckets[bucket].count && buckets[bucket][place] == pair
        if isMember, !isPresent { buckets[bucket].insert(pair, at: place) }
        if !isMember, isPresent { buckets[bucket].remove(at: place) }
    }

    private static func bucket(of user: UserID) -> Int { Int(user.rawValue % bucketsCount) }
}
