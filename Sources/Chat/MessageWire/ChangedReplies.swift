public import Base

/// Replies were added to a thread, or some have been deleted or have other mentions now.
///
/// A thread can have thousands of followers, and most are offline. So this names none of them. The
/// leader finds those who are connected, and counts what they have unread in its present state.
public struct ChangedReplies: Hashable, Sendable {
    public let chat: ChatID
    /// The thread's first message.
    public let thread: SequenceNumber
    /// The oldest of the added replies.
    public private(set) var firstAdded: SequenceNumber?
    /// Who has written the added replies, ascending.
    public private(set) var authors: [UserID] = []
    /// The newest of the deleted or edited replies; zero if there is none.
    public private(set) var lastAmended = SequenceNumber.zero

    public init(chat: ChatID, thread: SequenceNumber, added seq: SequenceNumber, by author: UserID)
    {
        self.chat = chat
        self.thread = thread
        firstAdded = seq
        authors = [author]
    }

    public init(chat: ChatID, thread: SequenceNumber, amended seq: SequenceNumber) {
        self.chat = chat
        self.thread = thread
        lastAmended = seq
    }

    public func hasReply(by user: UserID) -> Bool {
        let place = authors.indices.lowerBound { authors[$0] < user }
        return place < authors.count && authors[place] == user
    }

    /// One change for each thread, ascending by chat and thread.
    public static func merged(_ changes: [ChangedReplies]) -> [ChangedReplies] {
        var merged: [ChangedReplies] = []
        for change in changes.sorted(by: { ($0.chat, $0.thread) < ($1.chat, $1.thread) }) {
            if merged.last?.chat == change.chat, merged.last?.thread == change.thread {
                merged[merged.count - 1].add(change)
            } else {
                merged.append(change)
            }
        }
        return merged
    }

    private mutating func add(_ other: ChangedReplies) {
        if let seq = other.firstAdded { firstAdded = min(firstAdded ?? seq, seq) }
        lastAmended = max(lastAmended, other.lastAmended)
        for author in other.authors where !hasReply(by: author) {
            let place = authors.indices.lowerBound { authors[$0] < author }
            authors.insert(author, at: place)
        }
    }
}
