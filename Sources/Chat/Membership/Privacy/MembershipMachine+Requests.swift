internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Chat requests. A chat that a stranger begins with a user, or adds the user to, is a request until
// the user accepts it. Until then the stranger cannot see the user's profile or presence, and the
// chat does not count towards the user's limit of chats.
//
// An `index` is a user's position in `users`, and a `place` is a chat's position in `chats`.
// `asking` says that a new chat may be a request. `send` applies a cross-partition command at once,
// or queues it for another membership group. `tell` sends an update to the user's devices. A group
// `isDivided` if other membership groups have some of the partitions, and `holds` its own users and
// chats.
//
// This group cannot read the accounts of another one. So the caller reads what a command must know
// of them, such as a block, and sends it along as `UserFacts`, whose `marks` are yes-or-no flags.
// `passOnRight` tells a direct chat whether a user may write in it.
extension MembershipMachine {
    mutating func carryOut(
        _ command: PrivacyCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch command {
        case .createDirect(let actor, let other):
            return createDirect(by: actor, with: other, asking: true, into: &effects)
        case .createGroup(let group): return createGroup(group, asking: true, into: &effects)
        case .setMember(let actor, let chat, let user, let role, let mayAdd):
            return setMember(
                user, role: role, in: chat, by: ChatActor(actor), adding: mayAdd ? .asking : .never,
                into: &effects)
        case .findDirect(let actor, let other):
            guard actor != other else { return .refused(.notAllowed) }
            let pair = DirectPair(actor, other)
            guard let place = index(of: pair) else {
                return replyElsewhere(about: pair) ?? .refused(.notAllowed)
            }
            return chats[place].reply(version: 1, isNew: false)
        case .accept(let chat, let user):
            guard let index = living(user), users[index].isListed(chat) else {
                return .refused(.notFound)
            }
            return accept(chat, of: index, into: &effects)
        case .decline(let chat, let user):
            guard holds(user) else { return decline(unlisted: chat, by: user, into: &effects) }
            guard let index = living(user) else { return .refused(.notFound) }
            return decline(chat, of: index, into: &effects)
        case .declineAll(let sender, let user):
            guard let index = living(user), exists(sender) else {
                return .refused(.notFound)
            }
            return declineAll(of: sender, to: index, into: &effects)
        case .choose(let change, let user):
            guard let index = living(user) else { return .refused(.notFound) }
            return choose(change, of: index, into: &effects)
        }
    }

    /// The user's index in `users`; nil if this group does not have the account, or it is deleted.
    func living(_ user: UserID) -> Int? {
        index(of: user).flatMap { users[$0].isDeleted ? nil : $0 }
    }

    // MARK: Asking

    /// Whether a chat from `sender` is a chat request to the user. Bots accept all chats.
    func needsConsent(_ index: Int, from sender: UserID) -> Bool {
        let user = user(at: index)
        return user != sender && users[index].friends.relations[sender] != .friend
            && !apps.isBot(user)
    }

    /// Why these users cannot get one more chat; nil if they can.
    ///
    /// - Parameter sender: nil if the chat is not a chat request.
    func refusal(ofChatFor members: [UserID], from sender: UserID?) -> MembershipRefusal? {
        for user in members {
            guard let index = index(of: user) else {
                let isAsked = sender != nil && sender != user
                if let refusal = context.facts(of: user)?.refusal(asked: isAsked, at: applied.time)
                {
                    return refusal
                }
                continue
            }
            if let sender, needsConsent(index, from: sender) {
                if let refusal = refusal(ofRequestTo: index, from: sender) { return refusal }
            } else if !hasRoom(index) {
                return .limitReached
            }
        }
        return nil
    }

    /// Why the user does not take a chat request from the sender; nil if the user does. A privacy
    /// setting and an earlier decline get the same refusal as a block, so the sender cannot tell
    /// them apart.
    private func refusal(ofRequestTo index: Int, from sender: UserID) -> MembershipRefusal? {
        if users[index].privacy.hasDeclined(sender, at: applied.time) { return .notAllowed }
        return lastingRefusal(ofRequestTo: index, from: sender)
    }

    /// The refusals that do not expire with time, unlike a decline.
    func lastingRefusal(ofRequestTo index: Int, from sender: UserID) -> MembershipRefusal? {
        guard users[index].privacy.choices.reach == .everybody else { return .notAllowed }
        // A shortcut for most users. Each chat request has an element in `settings`, and the limit
        // for one sender is the lowest limit. So with fewer elements, no limit can be reached.
        guard users[index].settings.count >= RequestBound.chatsOfOneSender.maximum else {
            return nil
        }
        let open = users[index].openRequests
        if open.count(where: { $0.from == sender }) >= RequestBound.chatsOfOneSender.maximum {
            return .tooManyRequests(to: user(at: index), .chatsOfOneSender)
        }
        return open.count < RequestBound.chats.maximum
            ? nil : .tooManyRequests(to: user(at: index), .chats)
    }

    /// A sender opens a direct chat that exists. If the other user has declined it, this is a new
    /// chat request.
    mutating func askAgain(
        in place: Int, _ user: UserID, from sender: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let (chat, known) = (chats[place].chat, chats[place].reply(version: 1, isNew: false))
        let isDeclined = index(of: user).map {
            users[$0].settings[chat]?.request?.isDeclined == true
        }
        // `isDeclined` is nil for a user of another membership group. `isTold` then looks at the
        // command's `UserFacts`.
        guard isDeclined ?? isTold(.declinedChat, of: user) else { return known }
        let facts = facts(of: user, about: sender)
        guard !facts.marks.contains(.blocking) else { return .refused(.notAllowed) }
        if let refusal = facts.refusalOfRequest(at: applied.time) { return .refused(refusal) }
        let reply = send(.askAgain(chat, of: user, sender: sender), into: &effects)
        return reply == .recorded ? known : reply
    }

    /// Turns a declined direct chat into an open chat request again, if the user still allows it.
    mutating func takeRequest(
        again chat: ChatID, to user: UserID, from sender: UserID,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let index = living(user), users[index].settings[chat]?.request?.isDeclined == true,
            !users[index].friends.hasBlocked(sender),
            lastingRefusal(ofRequestTo: index, from: sender) == nil
        else { return .recorded }
        let request = newRequest(to: index, from: sender)
        return set(request, for: chat, of: index, into: &effects)
    }

    mutating func newRequest(to index: Int, from sender: UserID) -> ChatRequest {
        guard format.has(.requestNotifications) else { return ChatRequest(from: sender) }
        return users[index].privacy.takeRequest(from: sender, at: applied.time)
    }

    // MARK: Accepting

    private mutating func accept(
        _ chat: ChatID, of index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let request = users[index].settings[chat]?.request else {
            return awaitDirect(chat, of: index, into: &effects)
        }
        guard hasRoom(index, toAccept: chat) else { return .refused(.limitReached) }
        // Forget the decline, so that the sender may ask again.
        if request.isDeclined { users[index].privacy.admit(request.from) }
        return set(nil, for: chat, of: index, into: &effects)
    }

    /// Accepts the chat requests in which users have written or read. Their devices see the message
    /// or the read position themselves, so they get no update.
    mutating func accept(
        answered list: [AnsweredChat], into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard list.count <= AnsweredChat.countMaximum else { return .refused(.limitReached) }
        for answered in list {
            // If the user has left and was added again since, the new chat request stays open.
            guard let place = index(of: answered.chat),
                let member = chats[place].memberIndex(of: answered.user),
                chats[place].members[member].joinVersion <= answered.membersVersion
            else { continue }
            send(.answered(answered.chat, by: answered.user), into: &effects)
        }
        return .recorded
    }

    mutating func accept(
        answered chat: ChatID, by user: UserID, into effects: inout [MembershipEffect]
    ) {
        guard let index = index(of: user), let request = users[index].settings[chat]?.request,
            hasRoom(index, toAccept: chat)
        else { return }
        if request.isDeclined {
            _ = accept(chat, of: index, into: &effects)
        } else {
            store(nil, for: chat, of: index, into: &effects)
        }
    }

    /// Accepts all chat requests from a user who has become a friend.
    mutating func acceptAll(
        of friend: UserID, to index: Int, into effects: inout [MembershipEffect]
    ) {
        users[index].privacy.befriend(friend)
        for chat in requests(of: friend, to: index) { _ = accept(chat, of: index, into: &effects) }
    }

    // MARK: Declining

    private mutating func decline(
        _ chat: ChatID, of index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let user = user(at: index)
        guard users[index].isListed(chat) else {
            return decline(unlisted: chat, by: user, into: &effects)
        }
        guard let request = users[index].settings[chat]?.request else {
            return .refused(.notAllowed)
        }
        guard !request.isDeclined else { return awaitDirect(chat, of: index, into: &effects) }
        users[index].privacy.decline(request.from, at: applied.time)
        guard peer(of: index, in: chat) != nil else {
            return send(.leave(chat, by: user), into: &effects)
        }
        let declined = ChatRequest(from: request.from, isDeclined: true)
        return set(declined, for: chat, of: index, into: &effects)
    }

    /// Declines a chat that is not in the user's list, usually because this is a retry and the user
    /// has left already. The retry must wait for that same change, which only the chat's group
    /// knows.
    private mutating func decline(
        unlisted chat: ChatID, by user: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard holds(chat) else { return .referred(to: .inAccounts(chat)) }
        // If the user is a member, the command that adds the chat to the user's list is still on
        // its way.
        let isMember = index(of: chat).flatMap { chats[$0].memberIndex(of: user) } != nil
        return isMember
            ? .partition(.again)
            : removeMember(user, from: chat, by: ChatActor(user), into: &effects)
    }

    private mutating func declineAll(
        of sender: UserID, to index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        for chat in requests(of: sender, to: index) { _ = decline(chat, of: index, into: &effects) }
        if users[index].friends.relations[sender] == .incoming {
            send(.endRelation(of: user(at: index), with: sender, .declined), into: &effects)
        }
        return .recorded
    }

    // MARK: The state of a request

    /// Whether the user is in the chat, and it is no chat request to the user.
    ///
    /// A chat that is not in the user's list counts as a chat request. The list and the chat's
    /// message group learn of a change of members at different times, so a stranger could otherwise
    /// add or remove the user, and ask in between.
    func hasAccepted(_ index: Int, _ chat: ChatID) -> Bool {
        users[index].settings[chat]?.request == nil && users[index].isListed(chat)
    }

    private func requests(of sender: UserID, to index: Int) -> [ChatID] {
        users[index].settings.filter { $0.value.request?.from == sender }.map(\.key)
    }

    /// Changes a chat request and tells the user's devices. The sender may write unless the request
    /// is declined.
    private mutating func set(
        _ request: ChatRequest?, for chat: ChatID, of index: Int,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let before = users[index].settings[chat]?.request else { return .recorded }
        let isDeclined = request?.isDeclined == true
        // A declined chat is archived too, and comes back if it is accepted later.
        if isDeclined != before.isDeclined {
            users[index].settings[chat]?.setArchived(to: isDeclined)
        }
        store(request, for: chat, of: index, into: &effects)
        tell(index, .settings(chat, users[index].settings[chat] ?? ChatSettings()), into: &effects)
        guard isDeclined != before.isDeclined else { return .recorded }
        // The unread count on the app's icon must be calculated anew.
        recount(.chat(chat), for: index, into: &effects)
        return passOnRight(of: before.from, inChatWith: index, into: &effects)
    }

    private mutating func store(
        _ request: ChatRequest?, for chat: ChatID, of index: Int,
        into effects: inout [MembershipEffect]
    ) {
        guard var settings = users[index].settings[chat], let sender = settings.request?.from else {
            return
        }
        settings.request = request
        users[index].setSettings(settings, of: chat)
        guard request == nil else { return }
        if peer(of: index, in: chat) != nil {
            effects.append(.audienceChanged(of: user(at: index), [sender]))
        } else {
            // A group chat whose sender is deleted is exempt from the limit of chats only while it
            // is a chat request.
            users[index].endExemption(of: chat)
        }
    }

    /// For a retry that finds nothing to change. The first attempt may have changed whether the
    /// other user of a direct chat may write, so the caller waits until the chat has that change.
    private mutating func awaitDirect(
        _ chat: ChatID, of index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        if isDivided, let peer = peer(of: index, in: chat) {
            return passOnRight(of: peer, inChatWith: index, isNew: false, into: &effects)
        }
        guard let place = self.index(of: chat), chats[place].kind == .direct else {
            return .recorded
        }
        return chats[place].reply(version: chats[place].version, isNew: false)
    }

    // MARK: Choices

    private mutating func choose(
        _ change: PrivacyChange, of index: Int, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let before = users[index].privacy.choices.presence
        users[index].privacy.choices.apply(change)
        guard users[index].privacy.choices.presence != before else { return .recorded }
        let contacts = users[index].friends.relations.keys + partners(of: index)
        effects.append(.audienceChanged(of: user(at: index), contacts))
        return .recorded
    }
}
