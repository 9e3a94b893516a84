import AdminWire
import Base
import ClusterRequests
import MembershipWire

/// A page of the accounts of all membership groups. Its cursor is a user id, so it stays valid
/// across splits.
struct ListAccounts: AdminOperation {
    static let route = AdminRoutes.accounts
    let input: AccountsQuery

    func start(on node: AdminFacts, at moment: Moment) -> [AdminDirective] {
        switch input {
        case .only(let user): return [.lookUp(user)]
        case .external(let id): return [.ask(.lookUp(.app(.user(external: Bytes(id)))))]
        case .search(let text, let page):
            let end = UserID(page.before)
            return [.ask(.lookUp(.app(.matchingAccounts(text, before: end, limit: page.limit))))]
        // One more row tells whether another page follows.
        case .page(let page): return [ask(before: page.before, limit: page.limit + 1)]
        }
    }

    func next(_ response: ClusterResponse, on node: AdminFacts) -> [AdminDirective]? {
        switch response {
        // `only` has found its user. Pages go down from `before`, so this asks for that one row.
        case .found(.account(let account)):
            return [ask(before: account.user.rawValue + 1, limit: 1)]
        case .found(.refused(.notFound)): return [respond(AccountList(accounts: [], next: nil))]
        case .found(.app(.accounts(let found))):
            let limit = if case .page(let page) = input { Int(page.limit) } else { 1 }
            let rows = found.prefix(limit).map { AccountList.Row($0) }
            let next = found.count > limit ? rows.last?.user : nil
            return [respond(AccountList(accounts: rows, next: next))]
        case .found(.app(.matchingAccounts(let found, let next))):
            return [respond(AccountList(accounts: found.map { AccountList.Row($0) }, next: next))]
        default: return nil
        }
    }

    private func ask(before end: UInt64, limit: UInt16) -> AdminDirective {
        .ask(.lookUp(.app(.accounts(before: UserID(end), limit: limit))))
    }
}

extension AccountList.Row {
    fileprivate init(_ account: ListedAccount) {
        self.init(
            user: account.user,
            state: account.isDeleted ? .deleted : account.isDisabled ? .disabled : .active)
        (name, displayName, isBot) = (account.name, account.displayName, account.isBot)
        (devicesCount, chatsCount) = (UInt64(account.devicesCount), UInt64(account.chatsCount))
    }
}
