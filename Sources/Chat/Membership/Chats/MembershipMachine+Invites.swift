internal import Base
internal import ChatTypes
internal import MembershipWire

// Creates, revokes and uses the invites of group chats. An `index` is a chat's position in `chats`.
extension MembershipMachine {
    /// - Parameter key: the caller's idempotency key; empty for none.
    mutating func create(
        _ invite: Invite, under key: Bytes, in index: Int, by actor: ChatActor
    ) -> MembershipReply {
        guard key.count <= MembershipBounds.idempotencyKeyBytesMaximum else {
            return .refused(.invalidField("idempotency_key"))
        }
        let now = applied.time
        chats[index].extras.forgetInvites(at: now)
        let (extras, user) = (chats[index].extras, actor.user)
        if let first = extras.creations.first(where: { $0.actor == user && $0.key == key }) {
            guard first.invite.terms == invite.terms else { return .refused(.keyConflict) }
            return .invited(first.invite.secret)
        }
        // An invite that is used up or has expired already is refused.
        guard invite.terms.hold(at: now) else {
            return .refused(.invalidField(invite.terms.uses == 0 ? "uses" : "expires"))
        }
        guard extras.invites.count < GroupExtras.invitesMaximum,
            key.isEmpty || extras.creations.count < MembershipBounds.idempotencyKeysMaximum
        else { return .refused(.limitReached) }
        // The author is recorded so that the invite ends when the author is banned, removed or
        // demoted. Format 2 records no user as the author. A server key's invite gets `keyAuthor`,
        // an id that no user has, so it does not end in this way.
        chats[index].extras.add(
            invite,
            by: actor.isKey ? GroupExtras.keyAuthor : format.has(.inviteAuthors) ? user : nil)
        if !key.isEmpty {
            chats[index].extras.creations.append(
                GroupExtras.Creation(actor: user, key: key.detached(), time: now, invite: invite))
        }
        return .invited(invite.secret)
    }

    mutating func revoke(_ secret: InviteSecret, in index: Int) -> MembershipReply {
        guard chats[index].extras.invites.contains(where: { $0.secret == secret }) else {
            return .refused(.notFound)
        }
        chats[index].extras.invites.removeAll { $0.secret == secret }
        return .recorded
    }

    mutating func join(
        _ index: Int, with secret: InviteSecret, as user: UserID,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard chats[index].kind == .group else { return .refused(.notFound) }
        // A retry gets the first answer, even if the first attempt has used the invite up.
        if let member = chats[index].memberIndex(of: user) {
            let version = chats[index].members[member].joinVersion
            return chats[index].reply(version: version, isNew: false)
        }
        guard let invite = chats[index].invite(with: secret, at: applied.time),
            isLiving(user)
        else { return .refused(.notFound) }
        if let refusal = chats[index].extras.refusal(of: user, at: applied.time) {
            return .refused(refusal)
        }
        guard !isFrozen(index, for: ChatActor(user)) else { return .refused(.frozen) }
        let reply = admit(
            ChatMember(user: user, role: .member), to: index, by: user, into: &effects)
        if case .refused = reply { return reply }
        chats[index].extras.invites[invite].terms.uses? -= 1
        return reply
    }

    /// Answers with all working invites, for an admin. If the query has a secret, it answers with a
    /// preview of the group chat instead.
    func invites(_ query: InviteQuery) -> MembershipAnswer {
        guard let index = living(query.chat) else { return .refused(.notFound) }
        // Log time stands still while no command arrives, so the caller's time counts too.
        let (record, now) = (chats[index], max(applied.time, query.time))
        guard let secret = query.secret else {
            let actor = ChatActor(query.user, isKey: query.isByKey)
            if let refusal = refusal(ofAdmin: actor, in: index) { return .refused(refusal) }
            return .invites(record.extras.invites.filter { $0.terms.hold(at: now) })
        }
        guard record.invite(with: secret, at: now) != nil else { return .refused(.notFound) }
        guard record.extras.bans[query.user] == nil else { return .refused(.banned) }
        return .preview(
            GroupPreview(
                title: record.title, avatar: record.extras.settings.avatar ?? "",
                membersCount: UInt32(record.members.count)))
    }
}

extension ChatRecord {
    /// The index of the invite, if it still works. Once all members have left, only the invites of
    /// server keys work, because nobody else could manage the group chat.
    fileprivate func invite(with secret: InviteSecret, at now: WallTime) -> Int? {
        members.isEmpty && !extras.isByKey(secret) ? nil : extras.index(of: secret, at: now)
    }
}
