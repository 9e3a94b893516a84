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
            if exemptsDeletedAccounts {
                send(.peerDeleted(user(at: index), of: partner), into: &effects)
            }
        }
    }

    /// Does that for the accounts of earlier formats, with the first command of format 3.
    mutating func closeDeleted(into effects: inout [MembershipEffect]) {
        for index in 0..<users.count where users[index].isDeleted {
            closeDirectChats(of: index, into: &effects)
        }
    }
}
