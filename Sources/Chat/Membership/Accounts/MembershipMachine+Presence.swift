public import Base
internal import ChatTypes
internal import MembershipWire

// Records when users were last online, and decides who may see that. An `index` is a user's
// position in `users`.
extension MembershipMachine {
    /// A new time replaces the stored one even if it is earlier, because the stored time may come
    /// from a clock that was ahead.
    mutating func record(_ list: [LastSeen]) -> MembershipReply {
        guard list.count <= LastSeen.usersMaximum else { return .refused(.limitReached) }
        for seen in list {
            guard let index = index(of: seen.user), !users[index].isDeleted else { continue }
            users[index].lastSeenMinute = seen.minute
        }
        return .recorded
    }

    /// Returns the users of `wanted` whose presence `watcher` may see.
    func visible(_ wanted: [UserID], to watcher: UserID) -> [LastSeen] {
        wanted.prefix(LastSeen.usersMaximum).compactMap { user in
            guard let index = index(of: user), showsPresence(index, to: watcher) else { return nil }
            return LastSeen(user, minute: users[index].lastSeenMinute)
        }
    }

    /// A sender is told which recipients of a message are offline. This removes the recipients who
    /// hide that from the sender.
    public func removeBlockers(of sender: UserID, from recipients: inout [UserID]) {
        recipients.removeAll { hidesAbsence($0, from: sender) }
    }

    /// Whether the user hides from the sender that they are offline: because of a block, or because
    /// they show their presence only to friends or to nobody. With the choice `contacts`, only a
    /// block hides it.
    func hidesAbsence(_ user: UserID, from sender: UserID) -> Bool {
        guard let index = index(of: user) else { return false }
        return audience(of: index) == .contacts
            ? users[index].friends.hasBlocked(sender) : !showsPresence(index, to: sender)
    }

    private func audience(of index: Int) -> PresenceAudience {
        users[index].privacy.choices.presence
    }

    private func showsPresence(_ index: Int, to watcher: UserID) -> Bool {
        guard !users[index].isDeleted, !users[index].friends.hasBlocked(watcher) else {
            return false
        }
        let isFriend = users[index].friends.relations[watcher] == .friend
        switch audience(of: index) {
        case .nobody: return false
        case .friends: return isFriend
        // Contacts are friends, and those with whom the user has a direct chat, unless that chat is
        // a chat request that the user has not accepted.
        case .contacts:
            guard !isFriend else { return true }
            guard let direct = directChat(of: index, with: watcher) else { return false }
            return users[index].settings[direct]?.request == nil
        }
    }
}
