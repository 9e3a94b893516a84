internal import Base
internal import ChatTypes
internal import MembershipWire

// Which profiles a user may see. Anybody can send a request to any id, so a request shows its
// sender to its addressee, and never its addressee to anybody. An `index` is a user's position in
// `users`.
//
// A page names a user who has not acted in it only if that user's own account says that they have
// accepted the chat. The chat's record could not say that, because only the account knows of a
// request.
extension MembershipMachine {
    func answer(_ query: ProfileQuery, for viewer: Viewer) -> MembershipAnswer {
        switch query {
        case .account, .user, .profiles, .people: shown(answer(query.plain), to: viewer)
        case .named(let actors, let others):
            people(actors + named(among: others, to: viewer), heldFor: viewer.user)
        case .blocked(let user):
            people(
                index(of: user).map { users[$0].friends.blockedAcquaintances } ?? [], for: viewer)
        }
    }

    /// Takes a confined viewer's channels out of its chats. With several membership groups, the
    /// caller has done that already.
    func narrowed(_ viewer: Viewer) -> Viewer {
        guard viewer.scope == .confined else { return viewer }
        let all: [ChatID] = viewer.chats ?? index(of: viewer.user).map { users[$0].chats } ?? []
        let (open, admins): ([ChatID], [UserID]) = openChats(among: all, to: viewer.user)
        return viewer.narrowed(to: open, admins: admins)
    }

    /// The chats of this group that show all their members to a confined user, and the admins and
    /// owners of the others. A shop's channel would otherwise list all its customers.
    func openChats(among wanted: [ChatID], to user: UserID) -> (open: [ChatID], admins: [UserID]) {
        var (open, admins): ([ChatID], Set<UserID>) = ([], [])
        for chat in wanted {
            guard let place: Int = index(of: chat) else { continue }
            let role: ChatRole = chats[place].role(of: user) ?? .member
            guard chats[place].isChannel, role == .member else {
                open.append(chat)
                continue
            }
            for member in chats[place].members where member.role != .member {
                admins.insert(member.user)
            }
        }
        return (open, Array(admins.sorted().prefix(MembershipBounds.peopleMaximum)))
    }

    /// The users of this group whom a page about the viewer's `chats` may name.
    private func named(among wanted: [UserID], to viewer: Viewer) -> [UserID] {
        let pageChats: [ChatID] = viewer.chats ?? []
        var found: [UserID] = []
        for user in wanted.prefix(MembershipBounds.peopleMaximum) {
            guard let index: Int = index(of: user) else { continue }
            if user == viewer.user || isRelated(index, to: viewer) || viewer.hasAsAdmin(user)
                || hasAccepted(index, anyOf: pageChats) || apps.isBot(user)
                || users[index].formerChats.contains(where: pageChats.hasInOrder)
            {
                found.append(user)
            }
        }
        return found
    }

    /// Leaves out the senders of other groups. Only the user's own group knows what is cleared.
    func hitContext(of senders: [UserID], for user: UserID) -> MembershipAnswer {
        var cleared: [ClearedChat] = []
        if holds(user) {
            guard let index: Int = index(of: user) else { return .refused(.notFound) }
            cleared = users[index].clearedChats
        }
        let found: MembershipAnswer = people(senders, heldFor: user)
        guard case .profiles(let profiles) = found else { return found }
        return .hitContext(senders: profiles, cleared: cleared)
    }

    /// Leaves out the users of other groups.
    private func people(_ wanted: [UserID], heldFor viewer: UserID) -> MembershipAnswer {
        shown(answer(MembershipQuery.people(wanted)), to: Viewer(viewer))
    }

    /// If other groups store some of the accounts, the answer is the query to ask instead.
    private func people(_ wanted: [UserID], for viewer: Viewer) -> MembershipAnswer {
        let some: [UserID] = Array(wanted.prefix(MembershipBounds.peopleMaximum))
        let query: MembershipQuery = .people(some, for: viewer.user)
        return some.allSatisfy(holds) ? answer(query) : .partition(.instead(query))
    }

    func shown(_ answer: MembershipAnswer, to viewer: Viewer) -> MembershipAnswer {
        if case .profiles(let profiles) = answer {
            return .profiles(profiles.compactMap { shown($0, to: viewer) })
        }
        guard case .account(var account) = answer else { return answer }
        guard apps.isBot(account.user) || finds(account.user, viewer) else {
            return .refused(.notFound)
        }
        if hidesStatus(account.user, from: viewer.user) { account.status = nil }
        return .account(account)
    }

    /// Everybody may see a bot, since its server key can write in chats of which it is not a
    /// member.
    func shown(_ profile: Profile, to viewer: Viewer) -> Profile? {
        guard apps.isBot(profile.user) || finds(profile.user, viewer) else { return nil }
        var profile = profile
        if hidesStatus(profile.user, from: viewer.user) { profile.status = nil }
        return profile
    }

    private func hidesStatus(_ user: UserID, from viewer: UserID) -> Bool {
        has(UserBlock(by: user, user: viewer))
    }

    /// Whether the viewer may find the user. A viewer with `needsSharedChat` finds only users who
    /// have one of the viewer's chats in their chat list. A viewer with a `scope` finds those in
    /// that scope.
    func finds(_ user: UserID, _ viewer: Viewer) -> Bool {
        guard viewer.needsSharedChat || viewer.scope != nil, user != viewer.user else {
            return true
        }
        guard let index: Int = index(of: user) else { return false }
        if case .narrowed? = viewer.scope {
            return Self.share(users[index].chats, viewer.chats ?? [], where: { _ in true })
                || viewer.hasAsAdmin(user)
        }
        // If the viewer's account is in another group, the query has brought its chats along.
        let viewers: [ChatID] =
            self.index(of: viewer.user).map { users[$0].chats } ?? viewer.chats ?? []
        guard viewer.scope != nil else {
            return Self.share(users[index].chats, viewers, where: { _ in true })
        }
        return isRelated(index, to: viewer) || hasAccepted(index, anyOf: viewers)
    }

    /// Whether the viewer may see the user without sharing a group chat.
    private func isRelated(_ index: Int, to viewer: Viewer) -> Bool {
        if let direct: ChatID = directChat(of: index, with: viewer.user),
            hasAccepted(index, direct)
        {
            return true
        }
        // A deleted account shows nothing but its id.
        if users[index].isDeleted { return true }
        let relation: FriendRelation? = users[index].friends.relations[viewer.user]
        return relation == .friend || relation == .outgoing
            || viewer.scope == .relatedOrListed && isInDirectory(index, for: viewer.user)
    }

    private func hasAccepted(_ index: Int, anyOf wanted: [ChatID]) -> Bool {
        let settings: SortedMap<ChatID, ChatSettings> = users[index].settings
        return Self.share(users[index].chats, wanted, where: { settings[$0]?.request == nil })
    }

    /// Whether two ascending lists have a common chat that `counts`.
    private static func share(
        _ one: [ChatID], _ other: [ChatID], where counts: (ChatID) -> Bool
    ) -> Bool {
        let (fewer, more): ([ChatID], [ChatID]) =
            one.count < other.count ? (one, other) : (other, one)
        return fewer.contains { more.hasInOrder($0) && counts($0) }
    }
}

extension Viewer {
    /// Whether the user is an admin of a channel that hides its other members from this viewer.
    fileprivate func hasAsAdmin(_ user: UserID) -> Bool {
        guard case .narrowed(let admins)? = scope else { return false }
        return admins.contains(user)
    }
}

extension [ChatID] {
    /// Like `contains`, for an ascending list.
    fileprivate func hasInOrder(_ chat: ChatID) -> Bool {
        let place: Int = lowerBound(of: chat)
        return place < count && self[place] == chat
    }
}
