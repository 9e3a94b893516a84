internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Adds and removes the members of group chats, and changes their roles.
//
// An `index` is a chat's position in `chats`. `decide` puts a change into the chat's outbox. The
// cross-partition commands `list` and `unlist` add the chat to a member's chat list, and remove it.
extension MembershipMachine {
    /// How a user who is not a member yet is added: directly, as a chat request, or not at all.
    enum Adding { case atOnce, asking, never }

    /// Adds a user, or changes a member's role.
    mutating func setMember(
        _ user: UserID, role: ChatRole?, in chat: ChatID, by actor: ChatActor,
        adding: Adding = .atOnce,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let index = index(of: chat), let actorRole = chats[index].role(of: actor),
            exists(user, besides: index)
        else { return .refused(.notFound) }
        guard chats[index].kind == .group else { return .refused(.notAllowed) }
        guard let member = chats[index].memberIndex(of: user) else {
            guard adding != .never else { return .refused(.notAllowed) }
            guard !isFrozen(index, for: actor) else { return .refused(.frozen) }
            return add(
                user, role: role ?? .member, to: index, by: actor, asking: adding == .asking,
                into: &effects)
        }
        let present = chats[index].members[member]
        guard let role, role != present.role else {
            // Nothing changes, so the answer is the change that led to the present state.
            let version = role == nil ? present.joinVersion : present.roleVersion
            return chats[index].reply(version: version, isNew: false)
        }
        // Only the owner changes roles, and an owner steps down only by naming a new owner. A
        // server key may also demote the owner without naming a new one.
        guard actorRole == .owner, user != actor.user || actor.isKey else {
            return .refused(.notAllowed)
        }
        guard !isFrozen(index, for: actor) else { return .refused(.frozen) }
        if role == .owner, let owner = chats[index].owner {
            giveRole(.admin, to: owner, in: index, by: actor.user, into: &effects)
        }
        giveRole(role, to: user, in: index, by: actor.user, into: &effects)
        return chats[index].reply(
            version: chats[index].version, isNew: format.has(.reportedChanges))
    }

    private mutating func add(
        _ user: UserID, role: ChatRole, to index: Int, by actor: ChatActor, asking: Bool,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        switch (chats[index].role(of: actor), role) {
        case (.owner, .member), (.owner, .admin), (.admin, .member): break
        // Only somebody who is a member already can become the owner.
        case (.owner, .owner): return .refused(.notMember)
        case (.admin, _), (.member, _), (nil, _): return .refused(.notAllowed)
        }
        guard isLiving(user) else { return .refused(.notFound) }
        // Blocking the bot of a server key hides its messages, but does not stop the app from
        // adding the user.
        guard actor.isKey || !isBlocked(actor.user, byAnyOf: [user]) else {
            return .refused(.notAllowed)
        }
        let joining = ChatMember(user: user, role: role)
        return admit(joining, to: index, by: actor.user, asking: asking, into: &effects)
    }

    /// Adds a user who may join, if there is room. With `asking`, the chat becomes a chat request
    /// to a user who is not the actor's friend.
    mutating func admit(
        _ joining: ChatMember, to index: Int, by actor: UserID, asking: Bool = false,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let user = joining.user
        guard chats[index].members.count < limits.chatMembersMaximum else {
            return .refused(.limitReached)
        }
        if let refusal = refusal(ofChatFor: [user], from: asking ? actor : nil) {
            return .refused(refusal)
        }
        chats[index].addMember(user, role: joining.role)
        let version = decide(.join([joining]), by: actor, in: index, into: &effects)
        send(
            .list(chats[index].chat, for: user, peer: nil, sender: asking ? actor : nil),
            into: &effects)
        return chats[index].reply(version: version, isNew: true)
    }

    private mutating func giveRole(
        _ role: ChatRole, to user: UserID, in index: Int, by actor: UserID,
        into effects: inout [MembershipEffect]
    ) {
        guard let member = chats[index].memberIndex(of: user) else { return }
        chats[index].setRole(role, at: member)
        if role == .member { chats[index].endInvites(of: user) }
        _ = decide(.role(user, role), by: actor, in: index, into: &effects)
    }

    /// Removes a member. Users who remove themselves leave the group chat.
    mutating func removeMember(
        _ user: UserID, from chat: ChatID, by actor: ChatActor,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard let index = index(of: chat) else { return .refused(.notFound) }
        guard let actorRole = chats[index].role(of: actor) else {
            // A user who retries a leave, because the answer was lost, waits for the same change.
            guard actor.user == user, let version = chats[index].pendingLeave(of: user) else {
                return .refused(.notFound)
            }
            return chats[index].reply(version: version, isNew: false)
        }
        guard exists(user, besides: index) else { return .refused(.notFound) }
        guard chats[index].kind == .group else { return .refused(.notAllowed) }
        guard let member = chats[index].memberIndex(of: user) else {
            guard actorRole != .member else { return .refused(.notAllowed) }
            guard let version = chats[index].pendingLeave(of: user) else {
                return .refused(.notMember)
            }
            return chats[index].reply(version: version, isNew: false)
        }
        let role = chats[index].members[member].role
        guard user == actor.user || mayRemove(role, by: actorRole) else {
            return .refused(.notAllowed)
        }
        guard user == actor.user || !isFrozen(index, for: actor) else { return .refused(.frozen) }
        return remove(at: member, from: index, as: .leave(user), by: actor.user, into: &effects)
    }

    /// Whether the user exists. Every member of the chat at `index` does, so a command about a
    /// member need not ask the membership group that has the member's account.
    func exists(_ user: UserID, besides index: Int) -> Bool {
        exists(user) || chats[index].memberIndex(of: user) != nil
    }

    /// Removes a user who has declined a group chat, or whose account was deleted.
    mutating func leave(
        _ chat: ChatID, as user: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        if index(of: chat).flatMap({ chats[$0].memberIndex(of: user) }) == nil {
            // `removeMember` sends no `unlist` for somebody who is not a member. But the user's
            // chat list, if another membership group stores it, may still have the chat.
            enqueue(.unlist(chat, for: user))
        }
        return removeMember(user, from: chat, by: ChatActor(user), into: &effects)
    }

    func mayRemove(_ role: ChatRole, by actorRole: ChatRole) -> Bool {
        switch actorRole {
        case .owner: true
        case .admin: role == .member
        case .member: false
        }
    }

    /// - Parameter action: the leave or the ban of this member.
    mutating func remove(
        at member: Int, from index: Int, as action: MembershipChange.Action, by actor: UserID,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let leaving = chats[index].members[member]
        chats[index].removeMember(at: member)
        let version = decide(action, by: actor, in: index, into: &effects)
        if actor != leaving.user { chats[index].endInvites(of: leaving.user) }
        if leaving.role == .owner, let user = heir(in: index) {
            giveRole(.owner, to: user, in: index, by: actor, into: &effects)
        }
        send(.unlist(chats[index].chat, for: leaving.user), into: &effects)
        return chats[index].reply(version: version, isNew: false)
    }

    /// The next owner. A channel's ordinary member never inherits it, or a shop's first customer
    /// could see all others, and write to them.
    private func heir(in index: Int) -> UserID? {
        let adminsOnly: Bool = format.has(.privateProfiles) && chats[index].isChannel
        return chats[index].successorIndex(adminsOnly: adminsOnly) { standing(of: $0, in: index) }
            .map { chats[index].members[$0].user }
    }

    /// Ranks a member as the next owner; higher is better. An owner must be able to act, so
    /// disabled accounts rank lowest, then bots, then members who may not write (silenced ones).
    private func standing(of member: ChatRecord.Member, in index: Int) -> Int {
        guard format.has(.heirsByStanding) else { return 0 }
        // `marks` are flags of the member's account.
        let (user, marks) = (member.user, marks(of: member, in: chats[index]))
        if marks.contains(.disabled) { return -3 }
        if marks.contains(.bot) { return -2 }
        return chats[index].extras.refusal(of: user, at: applied.time) == .silenced ? -1 : 0
    }
}
