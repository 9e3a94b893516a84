internal import Base

/// A Bloom filter of the authors whose block can change a member's unread count in a chat, or the
/// chat's place in that member's list. After a block or an unblock, a cached list recalculates only
/// the chats whose filter may contain that user.
///
/// If `Concerns.unreadMessages`, `newestUnread` or `active` checks an author for a block, `init`
/// must insert that author. Otherwise a cached count stays wrong until the chat changes.
struct AuthorFilter: Sendable {
    private var bits: UInt64 = 0

    init(of summary: ChatState.Summary) {
        insert(summary.recent?.activity.newestAuthor)
        if let recent: RecentMessages = summary.recent {
            for message in recent.messages(after: summary.member.unreadAfter) {
                insert(message.author)
            }
        }
        insertAuthors(of: summary.member.main.older)
        for thread in summary.member.threads {
            insert(thread.activity.newestAuthor)
            insert(thread.firstMention?.author)
            insertAuthors(of: thread.position.older)
        }
    }

    func mayContain(_ user: UserID) -> Bool {
        let wanted: UInt64 = Self.mask(of: user)
        return bits & wanted == wanted
    }

    private mutating func insert(_ user: UserID?) {
        if let user { bits |= Self.mask(of: user) }
    }

    private mutating func insertAuthors(of older: OlderMessages?) {
        guard let older else { return }
        for sum in older.sums { insert(sum.author) }
    }

    /// Two bits, chosen by Fibonacci hashing.
    private static func mask(of user: UserID) -> UInt64 {
        let hash: UInt64 = user.rawValue &* 0x9E37_79B9_7F4A_7C15
        let first: UInt64 = 1 << (hash >> 58)
        let second: UInt64 = 1 << ((hash >> 52) & 63)
        return first | second
    }
}
