internal import Base
internal import ChatTypes
public import MembershipWire

// Keeps deleted accounts from using up the limits of other users. A `LimitedList` is a list with
// such a limit: a user's chats or blocks, or a group chat's bans or silences (users who may not
// write for a time).
//
// When an account is deleted, the other member of each of its direct chats is told. But the account
// does not know who has blocked, banned or silenced it, or to whom it has sent a chat request for a
// group chat. And deletions before format 6 told nobody. So a call that finds a list full looks for
// deleted accounts in that list (`LimitReview`). Direct chats with such accounts, and chat requests
// from them, become "exempt": they no longer count towards a limit.
//
// An `index` is a position in `users` or in `chats`. `living` returns the position of a user or
// chat, or nil after its deletion.
extension MembershipMachine {
    /// The most blocks or chat settings that one command removes, because each removal sends an
    /// update to the user's devices.
    private static let removalsMaximum = 64

    /// Whether the user can get one more chat. Chat requests and exempt chats do not count, and
    /// logs of format 1 have no limit.
    func hasRoom(_ index: Int) -> Bool {
        let excess =
            users[index].chats.count - users[index].exemptChats.count
            - MembershipBounds.chatsMaximum
        guard version != MembershipSnapshot.firstVersion, excess >= 0 else { return true }
        if hasBotLimits(index) {
            return excess < MembershipBounds.botChatsMaximum - MembershipBounds.chatsMaximum
        }
        // The list is at the limit, but the chat requests in it do not count.
        let user = users[index]
        return excess < user.settings.count { $0.value.request != nil && !user.isExempt($0.key) }
    }

    /// Whether the user is a bot, which can be in more chats than a person.
    func hasBotLimits(_ index: Int) -> Bool {
        format.has(.manyChatsForBots) && apps.isBot(user(at: index))
    }

    /// Whether the user has room to accept this chat request. An exempt direct chat stays exempt
    /// when it is accepted, so it needs no room.
    func hasRoom(_ index: Int, toAccept chat: ChatID) -> Bool {
        hasRoom(index) || users[index].isExempt(chat) && peer(of: index, in: chat) != nil
    }

    // MARK: Full lists

    func firstFullList(among lists: [LimitedList]) -> PartitionAnswer {
        for list in lists {
            guard let listed = accounts(filling: list) else { continue }
            return .fullList(list, users: Array(listed.prefix(LimitedList.usersMaximum)))
        }
        return .fullList(nil, users: [])
    }

    /// The accounts that count towards the list's limit; nil unless the list is full.
    private func accounts(filling list: LimitedList) -> [UserID]? {
        switch list {
        case .chats(let user):
            guard let index = living(user),
                !hasRoom(index) || users[index].openRequests.count >= RequestBound.chats.maximum
            else { return nil }
            return countedChats(of: index).map(\.account)
        case .blocks(let user):
            let blocked = living(user).map { users[$0].friends.blocked } ?? []
            return blocked.count < MembershipBounds.blockedMaximum ? nil : blocked
        case .bans(let chat):
            let bans = living(chat).map { chats[$0].extras.bans.all } ?? []
            return bans.count < GroupExtras.bansMaximum ? nil : bans.map(\.user)
        case .silences(let chat):
            let silences = living(chat).map { chats[$0].extras.silences.all } ?? []
            return silences.count < GroupExtras.silencesMaximum ? nil : silences.map(\.user)
        }
    }

    /// The user's direct chats and chat requests that count towards a limit, with the peer or
    /// sender.
    private func countedChats(of index: Int) -> [(chat: ChatID, account: UserID)] {
        let (id, user) = (self.user(at: index), users[index])
        var peers: [ChatID: UserID] = [:]
        for (peer, chat) in user.directsElsewhere.all where !user.isExempt(chat) {
            peers[chat] = peer
        }
        return user.chats.compactMap { chat in
            guard !user.isExempt(chat) else { return nil }
            if let request = user.settings[chat]?.request {
                return request.isDeclined ? nil : (chat, request.from)
            }
            let peer = peers[chat] ?? self.index(of: chat).flatMap { chats[$0].peer(of: id) }
            return peer.map { (chat, $0) }
        }
    }

    // MARK: Making room

    /// Keeps the `deleted` accounts from counting towards the list's limit. It changes only a list
    /// that is still full, so overlapping calls do not each remove blocks.
    mutating func makeRoom(
        in list: LimitedList, deleted: Set<UserID>, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard format.has(.limitsWithoutDeletedAccounts) else { return .refused(.undecodable) }
        guard let listed = accounts(filling: list) else { return .recorded }
        switch list {
        case .chats(let user):
            guard let index = living(user) else { break }
            for (chat, account) in countedChats(of: index) where deleted.contains(account) {
                users[index].exempt(chat)
            }
        case .blocks(let user):
            guard let index = living(user) else { break }
            // A block still hides the deleted account's old messages, so only a few blocks are
            // removed.
            for other in listed.filter(deleted.contains).prefix(Self.removalsMaximum) {
                _ = unblock(index, other, into: &effects)
            }
        case .bans(let chat):
            guard let index = living(chat) else { break }
            chats[index].extras.bans.removeAll { user, _ in deleted.contains(user) }
        case .silences(let chat):
            guard let index = living(chat) else { break }
            // A deleted account may still be a member, if the cross-partition command that removes
            // it has not arrived yet. Its silence stays until then.
            let former = deleted.subtracting(chats[index].members.map(\.user))
            chats[index].extras.silences.removeAll { user, _ in former.contains(user) }
        }
        return .recorded
    }

    mutating func exemptDirectChat(of user: UserID, with deleted: UserID) {
        guard let index = living(user), let chat = directChat(of: index, with: deleted) else {
            return
        }
        users[index].exempt(chat)
    }

    /// Keeps the user within `chatSettingsMaximum`, by dropping the settings of the oldest exempt
    /// chats. The chat `changed` has just got settings, and keeps them.
    mutating func dropExcessSettings(
        of index: Int, after changed: ChatID, into effects: inout [MembershipEffect]
    ) {
        let excess = users[index].settings.count - MembershipBounds.chatSettingsMaximum
        guard excess > 0 else { return }
        let exempt = users[index].settings.keys.filter {
            $0 != changed && users[index].isExempt($0)
        }
        for chat in exempt.prefix(min(excess, Self.removalsMaximum)) {
            guard peer(of: index, in: chat) != nil else {
                // The settings hold the chat request. Without them the group chat would count as
                // accepted, so the user leaves it.
                send(.leave(chat, by: user(at: index)), into: &effects)
                continue
            }
            let before = users[index].settings[chat] ?? ChatSettings()
            users[index].setSettings(ChatSettings(), of: chat)
            tell(index, .settings(chat, ChatSettings()), into: &effects)
            // Without the settings, history that the user had cleared is visible again.
            if before.hiddenThrough > .zero { keepForSync(.uncleared(chat), of: index) }
            recount(.chat(chat), for: index, into: &effects)
        }
    }
}

extension MembershipCommand {
    /// The lists to which the command may add an item.
    public var limitedLists: [LimitedList] {
        switch self {
        case .privacy(.accept(_, let user)): return [.chats(of: user)]
        case .account(let command):
            guard case .block = command.change else { return [] }
            return [.blocks(by: command.user)]
        case .app(let command): return command.newChat?.plain.limitedLists ?? []
        case .group(let command):
            if case .ban = command.change { return [.bans(in: command.chat)] }
            if case .silence = command.change { return [.silences(in: command.chat)] }
            // `questions` names the users whom the command affects.
            return questions.map { .chats(of: $0.user) }
        case .createDirect, .createGroup, .setMember, .privacy:
            return questions.map { .chats(of: $0.user) }
        case .register, .openDevice, .removeMember, .delivered, .seen, .timeline, .answered,
            .awaitChanges, .partition, .keyPackages, .access:
            return []
        }
    }
}
