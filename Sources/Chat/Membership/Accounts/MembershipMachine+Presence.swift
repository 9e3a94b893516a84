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
    public func removeBlockers(of sender: UserID, in chat: ChatID, from recipients: inout [UserID])
    {
        recipients.removeAll { user in
            // A replica that lags may not have the account yet.
            index(of: user).map { hidesAbsence($0, from: sender, in: chat) } ?? true
        }
    }

    /// Whether the user hides from the sender of a message in this chat that they are offline.
    func hidesAbsence(_ index: Int, from sender: UserID, in chat: ChatID) -> Bool {
        guardsPresence(index, in: chat)
            ? !showsPresence(index, to: sender) : limitsPresence(index, for: sender)
    }

    /// Whether the chat must tell its members no more of the user's presence than `watch` does,
    /// because the user has not agreed to it.
    func guardsPresence(_ index: Int, in chat: ChatID) -> Bool {
        max(format, followedFormat).has(.presenceInRequests) && !hasAccepted(index, chat)
    }

    /// Whether the user has done something to hide their presence from the sender: a block, or the
    /// choice to show it only to friends or to nobody.
    func limitsPresence(_ index: Int, for sender: UserID) -> Bool {
        audience(of: index) == .contacts
            ? users[index].friends.hasBlocked(sender) : !showsPresence(index, to: sender)
    }

    private func audience(of index: Int) -> PresenceAudience {
        users[index].privacy.choices.presence
    }

    func showsPresence(_ index: Int, to watcher: UserID) -> Bool {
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
