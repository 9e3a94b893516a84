internal import Base
internal import MembershipWire

/// Reads a page of the operator's list of accounts, the highest id first.
struct AccountListing {
    /// The most work of one search, because other requests wait meanwhile. `NameWords` counts the
    /// steps: about one for each account whose names it compares.
    private static let stepsMaximum = 16_384

    private let machine: MembershipMachine
    /// The positions in `users` of the accounts with ids below the page's `end`.
    private let places: Range<Int>
    private let limit: Int

    /// Accounts are stored in the order of their ids, so a binary search finds the start of the
    /// page.
    init(of machine: MembershipMachine, before end: UserID, limit: UInt16) {
        self.machine = machine
        places = 0..<(0..<machine.users.count).lowerBound { machine.user(at: $0) < end }
        self.limit = min(Int(limit), ListedAccount.countMaximum)
    }

    var page: AppAnswer { .accounts(places.suffix(limit).reversed().map(account)) }

    /// Searches names and display names. Unlike the search that users have, it ignores privacy
    /// settings and also finds disabled accounts. The answer's `next` is the `end` of the next
    /// page.
    func page(matching text: String) -> AppAnswer {
        var (matcher, steps) = (NameWords(text), 0)
        var found: [ListedAccount] = []
        for place in places.reversed() {
            let state = machine.users[place]
            let isMatch =
                matcher.matches(name: state.name, displayName: state.displayName, steps: &steps)
                && !state.isDeleted
            if isMatch && found.count == limit || steps > Self.stepsMaximum {
                return .matchingAccounts(found, next: UserID(machine.user(at: place).rawValue + 1))
            }
            if isMatch { found.append(account(at: place)) }
        }
        return .matchingAccounts(found, next: nil)
    }

    /// Makes one page of the matches of several membership groups.
    ///
    /// - Parameter next: the highest id at which any group has stopped reading. That group may have
    ///   further matches below it, so the other groups' matches below it are left for a later page.
    static func merge(_ matches: [ListedAccount], next: UserID?, limit: UInt16) -> AppAnswer {
        let certain = matches.filter { $0.user >= next ?? UserID(0) }.sorted { $0.user > $1.user }
        let page = Array(certain.prefix(min(Int(limit), ListedAccount.countMaximum)))
        return .matchingAccounts(page, next: page.count < certain.count ? page.last?.user : next)
    }

    private func account(at place: Int) -> ListedAccount {
        let state = machine.users[place]
        var account = ListedAccount(user: machine.user(at: place))
        account.isDeleted = state.isDeleted
        guard !state.isDeleted else { return account }
        (account.name, account.displayName) = (state.name, state.displayName)
        account.devicesCount = UInt32(state.devices.all.count)
        account.chatsCount = UInt32(state.chats.count)
        account.isBot = machine.apps.isBot(account.user)
        account.isDisabled = state.isDisabled
        return account
    }
}
