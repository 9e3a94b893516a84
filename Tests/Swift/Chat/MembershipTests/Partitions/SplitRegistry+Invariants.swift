import Base
import ChatTypes
import Membership
import MembershipWire
import Testing

/// What must hold when no call runs and no cross-partition command waits.
extension SplitRegistry {
    /// What the groups say about these users.
    mutating func facts(of users: [UserID]) throws -> [MembershipAnswer] {
        try users.flatMap { user in
            try [.user(user), .partition(.chats(of: user)), .friends(of: user), .blocked(by: user)]
                .map { try lookUp($0) }
        }
    }

    /// - Parameter known: more are found by their names and external ids.
    mutating func expectInvariants(among known: [UserID]) throws {
        var accounts: [UserID: Account] = [:]
        let names = RandomValues.names + RandomValues.bots + (0..<9).map { "user\($0)" }
        let queries =
            known.map(MembershipQuery.user) + names.map(MembershipQuery.account)
            + RandomValues.externals.map { .app(.user(external: $0)) }
        for query in queries {
            if case .account(let account) = try lookUp(query) { accounts[account.user] = account }
        }
        var usersCount: UInt64 = 0
        for group in groups {
            if case .counts(let users, _, _) = try group.registry.ask(.counts) {
                usersCount += users
            }
        }
        // Deleted and erased accounts lose their keys.
        #expect(usersCount >= accounts.count)
        try expectUniqueKeys(accounts)
        try expectListsOfMembers(accounts)
        for account in accounts.values { try expectFriends(of: account, accounts) }
        for sender in machines {
            let fits = machines.allSatisfy {
                sender.crossPartitionCut.agrees(with: $0.crossPartitionCut)
            }
            #expect(fits, "a backup would refuse these states")
        }
    }

    /// A call for a key whose claim stays open would never end.
    func expectNoClaims(asking user: UserID) throws {
        var copy = self
        let changes: [AccessChange] =
            RandomValues.externals.map { .link(external: $0, issuer: "", sameAs: nil) }
            + RandomValues.addresses.map { .confirmEmail($0, codesEnded: 0) }
        for change in changes { try copy.decide(.access(.change(user, change, by: .trusted))) }
        for machine in machines { machine.checkInvariants() }
    }

    private mutating func expectUniqueKeys(_ accounts: [UserID: Account]) throws {
        var tokens: [String] = []
        for account in accounts.values {
            #expect(machines.count { $0.holds(account.user) } == 1)
            if !account.isDeleted {
                #expect(try lookUp(.account(name: account.name)) == .account(account), "\(account)")
            }
            for identity in account.access.identities {
                #expect(try lookUp(.app(.user(external: identity.external))) == .account(account))
            }
            if let address = account.access.recovery.confirmed {
                #expect(try lookUp(.account(name: address.text)) == .account(account))
            }
            let query = MembershipQuery.pushRecipients(
                among: [account.user], at: WallTime(milliseconds: now))
            guard case .pushRecipients(let found) = try lookUp(query) else { continue }
            tokens += found.flatMap(\.devices).map(\.target).map {
                "\($0.provider) \($0.provider == "apns" ? $0.token.lowercased() : $0.token)"
            }
        }
        #expect(Set(tokens).count == tokens.count, "a push token has two owners")
        let devices = accounts.values.flatMap(\.devices)
        #expect(Set(devices).count == devices.count, "two devices have one id")
    }

    private mutating func expectListsOfMembers(_ accounts: [UserID: Account]) throws {
        var chats: [ChatID] = []
        for machine in machines { machine.forEachChat { chat, _ in chats.append(chat) } }
        #expect(Set(chats).count == chats.count, "two chats have one id")
        var lists: [UserID: Set<ChatID>] = [:]
        var pairs: Set<[UserID]> = []
        for chat in chats {
            guard case .chat(let kind, _, _, _, let members) = try lookUp(.chat(chat)) else {
                Issue.record("\(chat) is not found")
                continue
            }
            let users = members.map(\.user)
            for user in users { lists[user, default: []].insert(chat) }
            if let delivered { #expect(delivered[chat]?.state.members.keys.sorted() == users) }
            if kind == .direct {
                let isFirst = pairs.insert(users).inserted
                #expect(isFirst, "a second direct chat of \(users)")
                try expectRights(of: users, in: chat, accounts)
            } else {
                #expect(members.count { $0.role == .owner } == min(1, members.count))
                #expect(users.allSatisfy { accounts[$0]?.isDeleted == false }, "\(chat): \(users)")
            }
        }
        for user in accounts.keys {
            guard case .partition(.chats(let listed)) = try lookUp(.partition(.chats(of: user))),
                case .chatList(let list) = try lookUp(.chatList(user: user, since: .zero))
            else { continue }
            #expect(Set(listed) == lists[user] ?? [], "the list of \(user)")
            #expect(
                list.count == listed.count && Set(list.settings).isSubset(of: lists[user] ?? []))
        }
    }

    /// A user may write unless the other one has blocked her, has declined the chat or is deleted.
    private mutating func expectRights(
        of users: [UserID], in chat: ChatID, _ accounts: [UserID: Account]
    ) throws {
        guard let barred = delivered?[chat]?.barred else { return }
        for (user, other) in zip(users, users.reversed()) {
            // Only nodes keep a deleted account from creating a chat.
            if accounts[other]?.isDeleted == true, delivered?[chat]?.creator == other { continue }
            let block = UserBlock(by: other, user: user)
            var isBarred = try lookUp(.blocks(among: [block])) == .blocks([block])
            if case .settings(let settings) = try lookUp(.settings(of: other, chat)) {
                isBarred = isBarred || settings.request?.isDeclined == true
            }
            isBarred = isBarred || accounts[other]?.isDeleted == true
            #expect(barred.contains(user) == isBarred, "the right of \(user) in \(chat)")
        }
    }

    private mutating func relations(of user: UserID) throws -> [UserID: FriendRelation] {
        guard case .friends(let users, let relations, _) = try lookUp(.friends(of: user)) else {
            return [:]
        }
        return Dictionary(uniqueKeysWithValues: zip(users, relations))
    }

    private mutating func expectFriends(of account: Account, _ accounts: [UserID: Account]) throws {
        let mirrored: [FriendRelation: FriendRelation] = [
            .friend: .friend, .incoming: .outgoing, .outgoing: .incoming,
        ]
        for (other, relation) in try relations(of: account.user) {
            #expect(!account.isDeleted && accounts[other]?.isDeleted == false)
            #expect(
                try relations(of: other)[account.user] == mirrored[relation],
                "\(account.user) has \(other) as \(relation)")
            let block = UserBlock(by: account.user, user: other)
            #expect(try lookUp(.blocks(among: [block])) == .blocks([]))
        }
    }
}
