public import Base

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
}
