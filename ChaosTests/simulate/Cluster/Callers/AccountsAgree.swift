import ChatTypes
import Base
import ChatWire
import FaultTesting
import HTTPWire

/// In a cluster at rest, the membership groups do not contradict each other.
///
/// - A name and an id belong to one user, and each leads to the other.
/// - A chat is in the lists of exactly its members, and two users have one direct chat.
/// - Both users see their friendship or friend request, and a block ends both of these.
/// - A user who is deleted or lost is no friend, and no member of a group chat.
struct AccountsAgree {
    /// What one user is told.
    struct View {
        let profile: UserProfile
        /// The users that a search for the name finds.
        let namesakes: [UserID]
        let chats: [ChatID]
        let friends: FriendsAnswer
        let blocks: [UserID]
    }

    var views: [View] = []
    var chats = SortedMap<ChatID, (isDirect: Bool, members: [UserID])>()
    var gone: [UserID] = []

    /// Names the first contradiction.
    var contradiction: String? {
        views.lazy.compactMap { wrongName($0) ?? wrongFriend($0) }.first ?? wrongChat
    }

    private func wrongName(_ view: View) -> String? {
        let (user, name) = (view.profile.user, view.profile.name)
        guard views.count(where: { $0.profile.user == user }) == 1 else {
            return "two accounts have the id \(user)"
        }
        return view.namesakes == [user]
            ? nil : "the name of \(user), \(name), finds \(view.namesakes)"
    }

    private func wrongFriend(_ view: View) -> String? {
        let user = view.profile.user
        for friend in view.friends.friends {
            let text = "\(user) sees \(friend.user) as \(friend.relation)"
            if gone.contains(friend.user) { return "\(text), who has no account" }
            if view.blocks.contains(friend.user) { return "\(text), and as blocked" }
            guard let other = views.first(where: { $0.profile.user == friend.user }) else {
                continue
            }
            let theirs = other.friends.relation(to: user)
            if theirs != friend.relation.mirrored {
                return "\(text), who sees \(theirs?.rawValue ?? "nothing")"
            }
        }
        return nil
    }

    private var wrongChat: String? {
        var directs: [[UserID]: ChatID] = [:]
        for (chat, (isDirect, members)) in chats {
            for view in views where view.chats.contains(chat) != members.contains(view.profile.user)
            {
                return
                    "\(chat) has the members \(members),"
                    + " and \(view.profile.user) lists \(view.chats)"
            }
            if isDirect, let other = directs.updateValue(chat, forKey: members.sorted()) {
                return "\(members) have the direct chats \(other) and \(chat)"
            }
            if !isDirect, let user = members.first(where: gone.contains) {
                return "\(user) has no account, and is a member of \(chat)"
            }
        }
        return nil
    }
}

extension Caller where World == Simulation {
    /// Checks `AccountsAgree` from each user's view, through the calls that apps make.
    ///
    /// - Parameter gone: users whose accounts are deleted or lost.
    mutating func checkAccounts(
        of users: [(user: UserID, token: Bytes)], gone: [UserID]
    ) throws(Violation) {
        var audit = AccountsAgree(gone: gone)
        for (user, token) in users {
            let rows = try rows(with: token)
            for row in rows where audit.chats[row.chat] == nil {
                let response = try call(Request(.members(row.chat)).with(token))
                let members =
                    response.status == 404
                    ? [] : try decode(response, MembersAnswer.init(decoding:)).members.map(\.user)
                audit.chats[row.chat] = (row.kind == .direct, members)
            }
            let profile: UserProfile = try read(Request(.user(user)), token)
            let found: UsersAnswer = try read(Request(.findUser(name: Bytes(profile.name))), token)
            audit.views.append(
                AccountsAgree.View(
                    profile: profile, namesakes: found.users.map(\.user), chats: rows.map(\.chat),
                    friends: try read(.friends, token),
                    blocks: (try read(.blocks, token) as BlocksAnswer).blocks))
        }
        cluster.tally.count("AccountsAgree", users.count)
        if let text = audit.contradiction { throw Violation("AccountsAgree", text) }
    }

    private mutating func rows(with token: Bytes) throws(Violation) -> [ConversationHead] {
        var pages: [ConversationPage] = []
        while pages.last?.isDone != true {
            pages.append(try read(Request(.chats(cursor: pages.last?.cursor, limit: 100)), token))
        }
        return pages.flatMap(\.chats)
    }

    private mutating func read<Answer: Body>(
        _ request: Request, _ token: Bytes
    ) throws(Violation) -> Answer {
        try decode(try call(request.with(token)), Answer.init(decoding:))
    }
}

/// Checks `AccountsAgree` at the end of a run, for the workload's users and the acquaintances.
struct FinalAudit: Caller {
    var world: Simulation
    var random = SeededRandom(seed: 0)
    let people: [Person]
    let gone: [UserID]

    mutating func run() throws(Violation) {
        var users: [(user: UserID, token: Bytes)] = []
        for client in 0..<cluster.plan.clients {
            guard let user = world.workload.user(of: client),
                let token = world.workload.currentToken(of: client),
                // The token of a client that has made no call for long may have expired.
                try call(Request(.gateway).with(token)).status != 401
            else { continue }
            users.append((user, token))
        }
        for person in people { users.append((person.user, try logIn(person.name).session.token)) }
        try checkAccounts(of: users, gone: gone)
    }
}
