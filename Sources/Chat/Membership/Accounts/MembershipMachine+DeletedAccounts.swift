public import Base
internal import Settings

extension MembershipMachine {
    /// The deleted ones among the next `limit` accounts, ascending. The state keeps all of them.
    ///
    /// - Parameter position: 0, or the `next` of an earlier page.
    public func deletedAccounts(from position: Int, limit: Int) -> (found: [UserID], next: Int?) {
        let start = min(position, users.count)
        let end = start + min(limit, users.count - start)
        let found = (start..<end).filter { users[$0].isDeleted }.map { user(at: $0) }
        return (found, end < users.count ? end : nil)
    }

    /// Nobody will read what others write to a deleted account, so they can no longer do that.
    mutating func closeDirectChats(of index: Int, into effects: inout [MembershipEffect]) {
        if isPlanted(.deletedAccountReceives) { return }
        for partner in partners(of: index) {
            _ = passOnRight(of: partner, inChatWith: index, into: &effects)
            if format.has(.limitsWithoutDeletedAccounts) {
                send(.peerDeleted(user(at: index), of: partner), into: &effects)
            }
        }
    }
}
