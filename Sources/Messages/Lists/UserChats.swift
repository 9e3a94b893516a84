internal import Base

/// The chats of each user in this group, so that a page of a chat list costs no look at the chats
/// of others. They follow from the members of the chats, so snapshots do not contain them.
///
/// Most users have few chats in a group. So many users share an array: one for each user would take
/// several times the memory, and a third of the time of a start.
struct UserChats: Sendable {
    private struct Pair: Comparable, Sendable {
        let user: UserID
        let chat: ChatID

        static func < (left: Pair, right: Pair) -> Bool {
            left.user == right.user ? left.chat < right.chat : left.user < right.user
        }
    }

    /// Takes the members of restored chats in any order.
    struct Builder {
        private var table = UserChats()

        mutating func add(_ chat: ChatID, of user: UserID) {
            table.parts[UserChats.part(of: user)].append(Pair(user: user, chat: chat))
        }

        mutating func take() -> UserChats {
            for part in table.parts.indices where table.parts[part].count > 1 {
                table.parts[part].sort()
            }
            return table
        }
    }

    private static let partsCount: UInt64 = 4_096

    /// Each is ascending. A change moves pairs of one part only.
    private var parts = [[Pair]](repeating: [], count: Int(partsCount))

    /// Ascending.
    subscript(user: UserID) -> [ChatID] {
        let pairs = parts[Self.part(of: user)]
        let start = pairs.indices.lowerBound { pairs[$0].user < user }
        let end = (start..<pairs.count).lowerBound { pairs[$0].user == user }
        return pairs[start..<end].map { $0.chat }
    }

    /// Adds or removes a chat. Does nothing if the list agrees already.
    mutating func set(_ chat: ChatID, of user: UserID, isMember: Bool) {
        let (part, pair) = (Self.part(of: user), Pair(user: user, chat: chat))
        let place = parts[part].indices.lowerBound { parts[part][$0] < pair }
        let isPresent = place < parts[part].count && parts[part][place] == pair
        if isMember, !isPresent { parts[part].insert(pair, at: place) }
        if !isMember, isPresent { parts[part].remove(at: place) }
    }

    private static func part(of user: UserID) -> Int { Int(user.rawValue % partsCount) }
}
