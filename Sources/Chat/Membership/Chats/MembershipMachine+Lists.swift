internal import Base
internal import ChatTypes
internal import MembershipWire

// A chat's partition decides who its members are. Cross-partition commands then update the members'
// chat lists.
//
// `enqueue` queues a cross-partition command if its receiver is in another membership group. `send`
// does so too, and otherwise applies the command at once. `tell` sends an update to the user's
// devices. `directsElsewhere` has a user's direct chats that other groups store. A group
// `isDivided` if other membership groups have some of the partitions. `boundedChats` are a user's
// chats. If there are too many, it omits direct chats and chat requests of deleted accounts.
extension MembershipMachine {
    /// Adds a chat to a user's chat list.
    /// - Parameters:
    ///   - peer: the other member of a direct chat.
    ///   - sender: if it is set, the chat becomes a chat request, unless the user is the sender,
    ///     the sender's friend or a bot.
    mutating func list(
        _ chat: ChatID, for user: UserID, peer: UserID?, sender: UserID?,
        into effects: inout [MembershipEffect]
    ) {
        let isElsewhere = !holds(chat)
        guard let index = index(of: user), !isElsewhere || peer != nil || !users[index].isDeleted
        else {
            // The account was deleted while it was being added. Take it out of the group chat
            // again.
            if peer == nil { enqueue(.leave(chat, by: user)) }
            return
        }
        guard !isElsewhere || !users[index].isListed(chat) else { return }
        users[index].addChat(chat)
        effects.append(.listChanged(user: user, chat: chat, isAdded: true))
        if let sender, needsConsent(index, from: sender), !users[index].isDeleted {
            var request = newRequest(to: index, from: sender)
            // A chat request causes no notification if its sender has made another within a day. A
            // new direct chat notifies anyway, because the user may never have been notified of
            // that other request. Two users have only one direct chat, so this allows no flood.
            if peer != nil { request.isSilent = false }
            users[index].settings.reserveOneMore()
            var settings: ChatSettings = users[index].settings[chat] ?? ChatSettings()
            settings.request = request
            users[index].setSettings(settings, of: chat)
            // Devices fetch the row of a new chat. If the chat is in another membership group, they
            // may have done so before it became a chat request here.
            let update = UserUpdate.settings(chat, users[index].settings[chat] ?? ChatSettings())
            if isElsewhere {
                tell(index, update, into: &effects)
            } else {
                keepForSync(update, of: index)
            }
            dropExcessSettings(of: index, after: chat, into: &effects)
        } else if let sender, peer == nil, format.has(.requestNotifications),
            users[index].friends.relations[sender] == .friend
        {
            // A friend needs no chat request. The addition to the group chat is recorded, so that
            // the user is notified of it.
            users[index].privacy.recordAddition(by: sender, at: applied.time)
        }
        guard isElsewhere else { return }
        if let peer {
            // Two users can delete their direct chat and begin another. The command that adds the
            // old chat to this list can arrive after the command for the new one, whose id is
            // higher.
            let isLate =
                format.has(.deletedChats) && users[index].directsElsewhere[peer] ?? chat > chat
            if !isLate { users[index].directsElsewhere[peer] = chat }
            // The peer may have heard of the chat earlier, and may have been refused this user's
            // presence. Its node must check again.
            effects.append(.audienceChanged(of: user, [peer]))
            // If this user takes no messages from the peer, as after a block, tell the chat.
            let right = right(of: peer, inChatWith: index, isNew: false)
            if !right.mayWrite { send(.right(right), into: &effects) }
        } else if !marks(of: index).isEmpty {
            enqueue(.listed(chat, by: user, marks(of: index)))
        }
    }

    /// Removes a chat from a user's chat list.
    mutating func unlist(
        _ chat: ChatID, for user: UserID, into effects: inout [MembershipEffect]
    ) {
        guard let index = index(of: user), users[index].isListed(chat) else { return }
        if let peer = peer(of: index, in: chat) {
            effects.append(.audienceChanged(of: user, [peer]))
        } else if format.has(.privateProfiles), hasAccepted(index, chat), !users[index].isDeleted {
            users[index].recordDeparture(from: chat)
        }
        if let settings = users[index].settings[chat] {
            // If the user is added again at once, devices never see the removal. They must still
            // learn that the settings are gone.
            keepForSync(.settings(chat, ChatSettings()), of: index)
            if settings.hiddenThrough > .zero { keepForSync(.uncleared(chat), of: index) }
        }
        users[index].removeChat(chat)
        effects.append(.listChanged(user: user, chat: chat, isAdded: false))
    }

    /// Stores an update for the next request of the chat list. Unlike `tell`, it pushes nothing to
    /// the devices.
    ///
    /// A chat list reads the account first and the message groups afterwards. So it can show a
    /// newly joined chat with outdated settings, and that row is not sent again. The stored update
    /// corrects the settings in the next list.
    mutating func keepForSync(_ update: UserUpdate, of index: Int) {
        if format.has(.updatesForSync) { users[index].updates.add(update, at: applied.index) }
    }

    /// The direct chat between the user at `index` and `peer`, in whichever membership group it is.
    func directChat(of index: Int, with peer: UserID) -> ChatID? {
        guard let place = self.index(of: DirectPair(user(at: index), peer)) else {
            return users[index].directsElsewhere[peer]
        }
        return chats.read(at: place) { $0.chat }
    }

    /// The other member of a user's chat; nil unless it is a direct chat.
    func peer(of index: Int, in chat: ChatID) -> UserID? {
        guard let place = self.index(of: chat) else {
            return users[index].directsElsewhere.peer(in: chat)
        }
        return chats[place].peer(of: user(at: index))
    }

    /// The other users of a user's direct chats with these ids.
    func partners(of index: Int, in ids: Range<ChatID> = MembershipMachine.everyChat) -> [UserID] {
        let user = user(at: index)
        let account: UserState = users[index]
        let here: [UserID] = account.listedChats(in: ids).compactMap { (chat: ChatID) -> UserID? in
            guard !account.skips(chat), let place = self.index(of: chat) else { return nil }
            return chats.read(at: place) { $0.peer(of: user) }
        }
        let elsewhere = account.directsElsewhere.within(ids).filter { !account.skips($0.chat) }
        return here + elsewhere.map(\.peer)
    }

    // MARK: Marks: whether a member is a bot, is disabled or may not write

    /// The marks of the user at this position in `users`.
    func marks(of index: Int) -> MemberMarks {
        let disabled: MemberMarks = users[index].isDisabled ? .disabled : []
        return apps.isBot(user(at: index)) ? disabled.union(.bot) : disabled
    }

    /// In a group chat the marks come from the member's own account, and in a direct chat from the
    /// other member's. If that account is in another membership group, they are the copy that the
    /// chat has stored.
    func marks(of member: ChatRecord.Member, in record: ChatRecord) -> MemberMarks {
        guard let peer = record.peer(of: member.user) else {
            return index(of: member.user).map(marks(of:)) ?? member.marks
        }
        guard let giver = index(of: peer) else { return member.marks }
        // `unheard` means that the other member does not accept this member's messages.
        return takesMessages(giver, of: member.user, in: record.chat) ? [] : .unheard
    }

    /// Sends the user's marks to the user's chats in other membership groups.
    mutating func tellChatsElsewhere(of index: Int) {
        guard isDivided else { return }
        let (user, marks) = (user(at: index), marks(of: index))
        for chat in users[index].boundedChats { enqueue(.listed(chat, by: user, marks)) }
    }

    /// Handles the report of another membership group that the user has this chat in the chat list.
    /// It stores the user's marks or, if the user is not a member, has the chat removed from that
    /// list.
    mutating func mark(_ user: UserID, in chat: ChatID, as marks: MemberMarks) {
        guard let index = index(of: chat), let member = chats[index].memberIndex(of: user) else {
            enqueue(.unlist(chat, for: user))
            return
        }
        if chats[index].kind == .group { chats[index].setMarks(marks, at: member) }
    }
}
