internal import Base
internal import ChatTypes
internal import MembershipWire

// Which profiles a user may see.
extension MembershipMachine {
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
    /// have one of the viewer's chats in their chat list.
    func finds(_ user: UserID, _ viewer: Viewer) -> Bool {
        guard viewer.needsSharedChat, user != viewer.user else { return true }
        guard let one = index(of: user) else { return false }
        guard let other = index(of: viewer.user) else {
            // The viewer's account is in another group, so the query has brought its chats along.
            return viewer.chats?.contains(where: users[one].isListed) ?? false
        }
        let (fewer, more) =
            users[one].chats.count < users[other].chats.count ? (one, other) : (other, one)
        return users[fewer].chats.contains { users[more].isListed($0) }
    }
}
