internal import Base
internal import ChatTypes
internal import MembershipWire

// Settings of group chats, bans, and silences, which forbid a member to write until some time.
//
// An `index` is a chat's position in `chats`. `decide` puts a change into the chat's outbox.
extension MembershipMachine {
    mutating func change(
        _ command: GroupCommand, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let (actor, acting) = (command.actor, ChatActor(command))
        guard let index = index(of: command.chat) else { return .refused(.notFound) }
        switch (command.change, refusal(ofAdmin: acting, in: index)) {
        case (.delete, _): return deleteChat(at: index, by: acting, into: &effects)
        case _ where chats[index].isDeleted: return .refused(.notFound)
        case (.setMember(let user, let role), _):
            return setMember(user, role: role, in: command.chat, by: acting, into: &effects)
        case (.removeMember(let user), _):
            return removeMember(user, from: command.chat, by: acting, into: &effects)
        case (.join(let secret), _): return join(index, with: secret, as: actor, into: &effects)
        case (.edit(let new), _) where new.isOnlyExpiry && maySetExpiry(actor, inDirect: index):
            return edit(index, new, by: actor, into: &effects)
        // A direct chat has no admins, but its `data`, a JSON object that the app's server keeps on
        // it, may change. The gateway accepts `data` only from server keys, so a block between the
        // two users does not prevent the change.
        case (.edit(let new), .notAllowed?) where new.isOnlyData && chats[index].kind == .direct:
            return edit(index, new, by: actor, into: &effects)
        case (_, let refusal?): return .refused(refusal)
        case (.edit(let new), nil):
            guard !isFrozen(index, for: acting) || passesFreeze(new, in: index) else {
                return .refused(.frozen)
            }
            return edit(index, new, by: actor, into: &effects)
        case (.silence(let user, let end, let role), nil):
            return silence(user, until: end, role: role, in: index, by: acting, into: &effects)
        case (.ban(let user), nil): return ban(user, from: index, by: acting, into: &effects)
        case (.unban(let user), nil):
            if format.has(.reportedChanges), chats[index].extras.bans[user] == nil {
                return chats[index].reply(version: chats[index].version, isNew: false)
            }
            chats[index].extras.bans[user] = nil
            return .recorded
        case (.createInvite(let invite, let key), nil):
            return create(invite, under: key, in: index, by: acting)
        case (.revokeInvite(let secret), nil): return revoke(secret, in: index)
        }
    }

    /// Nil if the actor has the rights of an admin or the owner. Direct chats have neither.
    func refusal(ofAdmin actor: ChatActor, in index: Int) -> MembershipRefusal? {
        guard let role = chats[index].role(of: actor) else { return .notFound }
        return role == .member ? .notAllowed : nil
    }

    /// Whether a freeze keeps the actor from changing the chat's members or settings. Ask only
    /// when the command would change something, so that a retry still gets its first answer.
    func isFrozen(_ index: Int, for actor: ChatActor) -> Bool {
        chats[index].extras.settings.isFrozen == true && !actor.isKey
    }

    /// Whether the user may set when messages expire in a direct chat. The user must be allowed to
    /// write in it. Since format 4 the other member must be allowed too. Otherwise the user could
    /// block the other member, and then set an expiry that this member cannot turn off.
    private func maySetExpiry(_ user: UserID, inDirect index: Int) -> Bool {
        let chat = chats[index]
        guard chat.kind == .direct, chat.memberIndex(of: user) != nil else { return false }
        // The flag `unheard` says that the other member does not accept this member's messages.
        return !chat.members.contains {
            ($0.user == user || format.has(.mutualExpiry))
                && marks(of: $0, in: chat).contains(.unheard)
        }
    }

    /// Whether an admin may make this edit in a frozen chat. It must change nothing, or have
    /// `frozen` or `data`, which the gateway accepts only from server keys.
    private func passesFreeze(_ edit: GroupEdit, in index: Int) -> Bool {
        if edit.settings.isFrozen != nil || edit.settings.data != nil { return true }
        var settings = chats[index].extras.settings
        let changed = settings.apply(edit.settings)
        let keepsTitle: Bool = edit.title?.utf8.elementsEqual(chats[index].title.utf8) ?? true
        return keepsTitle && changed == GroupSettings()
    }

    /// Changes the title or the settings. Values that stay the same add no change to the outbox.
    /// The reply names the chat's latest change.
    private mutating func edit(
        _ index: Int, _ edit: GroupEdit, by actor: UserID, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        if let field = edit.invalidField { return .refused(.invalidField(field.name)) }
        let before = chats[index].version
        var settings = edit.settings
        if let change = settings.data {
            settings.data = (chats[index].extras.settings.data ?? .empty).merging(change)
            guard settings.data != nil else { return .refused(.invalidField("data")) }
        }
        if let title = edit.title, !title.utf8.elementsEqual(chats[index].title.utf8) {
            chats[index].title = title
            chats[index].extras.isRenamed = true
            _ = decide(.title(title), by: actor, in: index, into: &effects)
        }
        let changed = chats[index].extras.settings.apply(settings)
        if changed != GroupSettings() {
            _ = decide(.settings(changed), by: actor, in: index, into: &effects)
        }
        let isNew = format.has(.reportedChanges) && chats[index].version != before
        return chats[index].reply(version: chats[index].version, isNew: isNew)
    }

    private mutating func silence(
        _ user: UserID, until end: WallTime, role: ChatRole?, in index: Int, by actor: ChatActor,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard exists(user, besides: index) else { return .refused(.notFound) }
        guard let member = chats[index].memberIndex(of: user) else { return .refused(.notMember) }
        let wanted = end.milliseconds == 0 ? nil : end
        if isFrozen(index, for: actor), wanted != chats[index].extras.silences[user] {
            return .refused(.frozen)
        }
        if wanted != nil {
            // Only ordinary members can be silenced. An admin could end their own silence, and
            // nobody could end that of the owner.
            guard role ?? chats[index].members[member].role == .member else {
                return .refused(.notAllowed)
            }
            guard makeRoomForSilence(of: user, in: index) else { return .refused(.limitReached) }
        }
        let before = chats[index].version
        let reply = setMember(user, role: role, in: chats[index].chat, by: actor, into: &effects)
        if case .refused = reply { return reply }
        if wanted != chats[index].extras.silences[user] {
            chats[index].extras.silences[user] = wanted
            // The chat's log shows a silence as an entry of the kind `role`. `setRole` stores this
            // change's version in `roleVersion`, so that the reply to a retry names it too.
            chats[index].setRole(.member, at: member)
            _ = decide(.silence(user, until: end), by: actor.user, in: index, into: &effects)
        }
        let isNew = format.has(.reportedChanges) && chats[index].version != before
        return chats[index].reply(version: chats[index].members[member].roleVersion, isNew: isNew)
    }

    /// Returns whether the chat can store a silence for this user.
    private mutating func makeRoomForSilence(of user: UserID, in index: Int) -> Bool {
        guard chats[index].extras.silences.count >= GroupExtras.silencesMaximum else { return true }
        let (record, now) = (chats[index], applied.time)
        // Only the expired silences of former members are dropped. The message group also has those
        // of present members, and ends them by its own log time.
        chats[index].extras.silences.removeAll { $1 <= now && record.memberIndex(of: $0) == nil }
        let silences = chats[index].extras.silences
        return silences.count < GroupExtras.silencesMaximum || silences[user] != nil
    }

    /// Only the membership group keeps the list of bans, and checks it when a user joins. So
    /// banning a user who is not a member adds no change to the outbox.
    private mutating func ban(
        _ user: UserID, from index: Int, by actor: ChatActor,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard exists(user, besides: index) else { return .refused(.notFound) }
        if let role = chats[index].role(of: user) {
            guard user != actor.user, let own = chats[index].role(of: actor),
                mayRemove(role, by: own)
            else { return .refused(.notAllowed) }
            guard !isFrozen(index, for: actor) else { return .refused(.frozen) }
        }
        let isNew = format.has(.reportedChanges) && chats[index].extras.bans[user] == nil
        if chats[index].extras.bans[user] == nil {
            guard chats[index].extras.bans.count < GroupExtras.bansMaximum else {
                return .refused(.limitReached)
            }
            chats[index].extras.bans[user] = applied.time
        }
        chats[index].endInvites(of: user)
        guard let member = chats[index].memberIndex(of: user) else {
            return chats[index].reply(version: chats[index].version, isNew: isNew)
        }
        let reply = remove(at: member, from: index, as: .ban(user), by: actor.user, into: &effects)
        guard case .pending(let chat, let version, _) = reply else { return reply }
        return .pending(chat: chat, version: version, isNew: format.has(.reportedChanges))
    }
}
