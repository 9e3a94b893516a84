internal import Base

/// The two users of a direct chat. Two users have at most one.
struct DirectPair: Hashable, Sendable {
    let smaller: UserID
    let larger: UserID

    init(_ one: UserID, _ other: UserID) {
        smaller = min(one, other)
        larger = max(one, other)
    }

    /// It decides the friendship and the direct chat. The smaller user's state has both already.
    var partition: PartitionID { .inAccounts(smaller) }

    /// - Precondition: it is a direct chat.
    init(_ chat: ChatRecord) { self.init(chat.members[0].user, chat.members[1].user) }
}
