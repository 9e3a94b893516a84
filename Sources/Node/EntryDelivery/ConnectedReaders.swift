import Base
import MessageWire

/// The readers of large chats who are connected to one node, kept while one batch is made.
///
/// Each entry's effect lists all members of its chat. For 48 replies in a chat of 3,000 members,
/// that would be 144,000 lookups for each node. The list seldom changes between entries, so its
/// users are looked up once. A value must not outlive its batch, because users connect and
/// disconnect between batches.
package struct ConnectedReaders: Sendable {
    private struct Found: Sendable {
        /// The chat's last entry so far, and its readers.
        let seq: SequenceNumber
        let all: [UserID]
        let here: [UserID]
    }

    /// For a smaller chat, keeping the readers would cost more than looking them up again.
    private static let membersMinimum: Int = 64

    private var chats: SortedMap<ChatID, Found> = SortedMap()

    package init() {}

    /// The change with only those users for whom `isHere` holds. Nil unless it is an entry of a
    /// large chat, or names the followers of the chat's last entry.
    package mutating func narrowed(
        _ change: AppliedChange, where isHere: (UserID) -> Bool
    ) -> AppliedChange? {
        switch change {
        case .appended(let chat, let seq, let readers, let removed):
            guard readers.count >= Self.membersMinimum else { return nil }
            let here: [UserID]
            // Unchanged lists share their memory, so comparing them visits no element.
            if let found = chats[chat], found.all == readers {
                here = found.here
            } else {
                here = readers.filter(isHere)
            }
            chats[chat] = Found(seq: seq, all: readers, here: here)
            let removedHere: UserID? = removed.flatMap { isHere($0) ? $0 : nil }
            return .appended(chat: chat, seq: seq, readers: here, removed: removedHere)
        case .repliesChanged(let replies):
            guard let found = chats[replies.chat], found.seq == replies.seq else { return nil }
            return .repliesChanged(Self.narrowed(replies, to: found.here))
        case .marked, .receipts, .threadChanged, .retracted, .answered, .deleted: return nil
        }
    }

    private static func narrowed(_ replies: ChangedReplies, to users: [UserID]) -> ChangedReplies {
        let all: [ChangedReplies.Follower] = replies.followers
        var here: [ChangedReplies.Follower] = []
        var next: Int = 0
        for user in users where next < all.count {
            if all[next].user < user {
                next = (next..<all.count).lowerBound { all[$0].user < user }
            }
            guard next < all.count, all[next].user == user else { continue }
            here.append(all[next])
            next += 1
        }
        return ChangedReplies(
            chat: replies.chat, thread: replies.thread, seq: replies.seq, index: replies.index,
            followers: here)
    }
}
