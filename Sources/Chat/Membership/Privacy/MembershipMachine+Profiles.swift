internal import Base
internal import ChatTypes
internal import MembershipWire

// Which profiles a user may see.
extension MembershipMachine {
    func answer(_ query: ProfileQuery, for viewer: Viewer) -> MembershipAnswer {
        switch query {
        case .account, .user, .profiles, .people: shown(answer(query.plain), to: viewer)
        case .banned(let chat):
            people(living(chat).map { chats[$0].extras.bannedMembers } ?? [], for: viewer)
        case .blocked(let user):
            people(
                index(of: user).map { users[$0].friends.blockedAcquaintances } ?? [], for: viewer)
        }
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
        guard let scope: Viewer.Scope = viewer.scope else {
            return sharesChat(index, with: viewer, besides: nil)
        }
        // A deleted account shows nothing but its id.
        if users[index].isDeleted || users[index].friends.relations[viewer.user] != nil {
            return true
        }
        if scope == .relatedOrListed, isInDirectory(index, for: viewer.user) { return true }
        // Anybody can open a direct chat with any id, and that notifies nobody. So the chat counts
        // only once the user has accepted it.
        let request: ChatID? = directChat(of: index, with: viewer.user).flatMap {
            users[index].settings[$0]?.request == nil ? nil : $0
        }
        return sharesChat(index, with: viewer, besides: request)
    }

    private func sharesChat(_ one: Int, with viewer: Viewer, besides ignored: ChatID?) -> Bool {
        // If the viewer's account is in another group, the query has brought its chats along.
        let viewers: [ChatID] = index(of: viewer.user).map { users[$0].chats } ?? viewer.chats ?? []
        let own: [ChatID] = users[one].chats
        let (fewer, more): ([ChatID], [ChatID]) =
            own.count < viewers.count ? (own, viewers) : (viewers, own)
        return fewer.contains { chat in
            let place: Int = more.lowerBound(of: chat)
            return chat != ignored && place < more.count && more[place] == chat
        }
    }
}
