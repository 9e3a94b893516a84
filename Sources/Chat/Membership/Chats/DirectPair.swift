internal import Base

/// Two users, ordered by id. A pair has at most one direct chat and one friendship.
struct DirectPair: Hashable, Sendable {
    let smaller: UserID
    let larger: UserID

    init(_ one: UserID, _ other: UserID) {
        smaller = min(one, other)
        larger = max(one, other)
    }

    /// The partition that decides the pair's friendship and direct chat. It is that of the user
    /// with the smaller id, whose account stores both anyway.
    var partition: PartitionID { .inAccounts(smaller) }

    /// - Precondition: `chat` is a direct chat.
    init(_ chat: ChatRecord) { self.init(chat.members[0].user, chat.members[1].user) }
}
