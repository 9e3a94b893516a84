public import Base
internal import Settings

// Lists deleted accounts, and closes their direct chats.
extension MembershipMachine {
    /// The deleted accounts among the next `limit` accounts, ascending. A deleted account keeps its
    /// record for ever.
    ///
    /// - Parameter position: 0, or the `next` of an earlier page.
    public func deletedAccounts(from position: Int, limit: Int) -> (found: [UserID], next: Int?) {
        let start = min(position, users.count)
        let end = start + min(limit, users.count - start)
        let found = (start..<end).filter { users[$0].isDeleted }.map { user(at: $0) }
        return (found, end < users.count ? end : nil)
    }

    /// Withdraws the other member's right to write in each direct chat of a deleted account,
    /// because nobody would read the messages. `index` is the account's position in `users`.
    mutating func closeDirectChats(of index: Int, into effects: inout [MembershipEffect]) {
        if isPlanted(.deletedAccountReceives) { return }
        let deleted: UserID = user(at: index)
        for partner in partners(of: index) {
            let right = WritingRight(giver: deleted, writer: partner, mayWrite: false, isNew: true)
            send(.right(right), into: &effects)
            // Tell the other member, so that the chat no longer counts towards their limit of
            // chats.
            if format.has(.limitsWithoutDeletedAccounts) {
                send(.peerDeleted(deleted, of: partner), into: &effects)
            }
        }
    }
}
