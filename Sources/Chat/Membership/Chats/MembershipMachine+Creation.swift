internal import Base
internal import ChatTypes
internal import MembershipWire

// Creates direct chats and group chats. In this file, `asking` says whether the new chat is a chat
// request to members who are not the actor's friends.
//
// With several membership groups, a command may be "referred": redirected to the partition that
// must go on with it. `context.referral` is set if that has happened, and the reply `again` tells
// the caller to start anew. `holds` says whether this group stores a user or chat, and `isDivided`
// whether there are other membership groups.
extension MembershipMachine {
    /// Creates the direct chat of two users, or returns the one that they have.
    ///
    /// - Parameter asking: whether the chat is a chat request if the two users are not friends.
    mutating func createDirect(
        by actor: UserID, with other: UserID, for app: AppChat? = nil, asking: Bool = false,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard exists(actor) else { return .refused(.notFound) }
        guard other != actor else { return .refused(.invalidField("user")) }
        guard exists(other) else { return .refused(.notFound) }
        let pair = DirectPair(actor, other)
        if let index = index(of: pair) {
            guard asking else { return chats[index].reply(version: 1, isNew: false) }
            return askAgain(in: index, other, from: actor, into: &effects)
        }
        if let reply = replyElsewhere(about: pair) { return reply }
        var chat = ChatRecord(chat: nextChat, kind: .direct, history: .all, title: "")
        chat.addMember(pair.smaller, role: .member)
        chat.addMember(pair.larger, role: .member)
        guard isLiving(other) else { return .refused(.notFound) }
        // If another membership group stores one of the two accounts, the command carries what was
        // read from that account earlier. Its user may have blocked the other one since.
        guard !mayMissBlock(in: pair) else { return .partition(.again) }
        // The blocker cannot start a chat either, because the blocked user could write in it before
        // the right to write is withdrawn.
        guard !isBlocked(actor, byAnyOf: [other]), !isBlocked(other, byAnyOf: [actor]) else {
            return .refused(.notAllowed)
        }
        if let refusal = refusal(ofChatFor: [actor, other], from: asking ? actor : nil) {
            return .refused(refusal)
        }
        let isNew = reserve(pair)
        invariant(isNew, "a second direct chat of \(pair.smaller) and \(pair.larger)")
        let index = open(chat, by: actor, for: app, asking: asking, into: &effects)
        return chats[index].reply(version: 1, isNew: true)
    }

    /// Handles a pair whose direct chat is not in this membership group. Returns nil if the pair
    /// certainly has none, and otherwise a reply that redirects or restarts the call.
    mutating func replyElsewhere(about pair: DirectPair) -> MembershipReply? {
        guard isDivided else { return nil }
        if let chat = context.referral?.id.map(ChatID.init(rawValue:)), !holds(pair.smaller) {
            // The partition of the user with the smaller id records the pair's direct chat, and has
            // sent the call here. But a recovery has lost the chat, so tell that partition to
            // forget it.
            enqueue(.unlist(chat, for: pair.smaller))
            return .partition(.again)
        }
        guard holds(pair.smaller) else { return .referred(to: pair.partition) }
        let chat = index(of: pair.smaller).flatMap { users[$0].directsElsewhere[pair.larger] }
        return chat.map { .partition(.referred(Referral(id: $0.rawValue))) }
    }

    /// Creates a group chat, or returns the one that an earlier attempt created or, with `reuses`,
    /// an existing one with exactly the same members.
    mutating func createGroup(
        _ group: CreateGroup, for app: AppChat? = nil, asking: Bool = false,
        into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        guard exists(group.actor) else { return .refused(.notFound) }
        if let refusal = refusal(of: group) { return .refused(refusal) }
        if let first = context.referral?.chat { return reply(with: first, to: group) }
        if let reply = replyToKey(of: group) { return reply }
        let members = group.allMembers
        guard members.allSatisfy(isLiving) else { return .refused(.notFound) }
        guard members.count <= limits.chatMembersMaximum else { return .refused(.limitReached) }
        // Blocks do not stop a server key that manages all chats (`isByKey`).
        guard group.isByKey || !isBlocked(group.actor, byAnyOf: members) else {
            return .refused(.notAllowed)
        }
        var existing: FoundChat?
        if group.reuses, let reply = search(for: group, found: &existing) { return reply }
        if existing == nil || !asking,
            let refusal = refusal(ofChatFor: members, from: asking ? group.actor : nil)
        {
            return .refused(refusal)
        }
        let found = existing ?? open(group, members: members, for: app, asking, into: &effects)
        if !group.key.isEmpty {
            send(.created(by: group.actor, key: group.key, found), into: &effects)
        }
        guard let index = index(of: found.chat) else {
            return .partition(.referred(Referral(found)))
        }
        return chats[index].reply(version: found.version, isNew: found.isNew)
    }

    /// Checks the `Idempotency-Key`, and returns nil if the creation may go on. Only the creator's
    /// membership group knows the creator's keys, so it gets the command first.
    private mutating func replyToKey(of group: CreateGroup) -> MembershipReply? {
        guard !group.key.isEmpty else { return nil }
        guard let actor = index(of: group.actor) else {
            return context.referral == nil ? .referred(to: .inAccounts(group.actor)) : nil
        }
        users[actor].forgetCreations(at: applied.time)
        if let first = users[actor].creation(under: group.key) {
            return reply(
                with: FoundChat(chat: first.chat, version: first.version, isNew: first.isNew),
                to: group)
        }
        let hasRoom = users[actor].creations.count < MembershipBounds.idempotencyKeysMaximum
        return hasRoom ? nil : .refused(.limitReached)
    }

    /// The reply to a creation whose chat `first` was found or made before.
    private func reply(with first: FoundChat, to group: CreateGroup) -> MembershipReply {
        guard holds(first.chat) else { return .partition(.referred(Referral(first))) }
        guard let index = living(first.chat) else { return .refused(.notFound) }
        guard mayRepeat(first, of: chats[index], group) else { return .refused(.keyConflict) }
        return chats[index].reply(version: first.version, isNew: first.isNew)
    }

    /// Records which chat to return for a retry with this idempotency key.
    mutating func remember(_ found: FoundChat, under key: Bytes, for user: UserID) {
        guard let index = index(of: user), users[index].creation(under: key) == nil,
            !holds(found.chat) || self.index(of: found.chat) != nil
        else { return }
        users[index].remember(
            UserState.Creation(
                key: key.detached(), time: applied.time, chat: found.chat, version: found.version,
                isNew: found.isNew))
    }

    /// Whether `group` can be a retry of the creation that returned `first`. The original command
    /// is not stored, so it is compared with the chat. Members and title are compared only if they
    /// have not changed since.
    private func mayRepeat(_ first: FoundChat, of chat: ChatRecord, _ group: CreateGroup)
        -> Bool
    {
        guard chat.isSealed == group.isSealed else { return false }
        let hasMembers =
            chat.version != first.version
            || chat.hasExactly(group.allMembers)
        guard first.isNew else { return hasMembers && group.reuses }
        return hasMembers && chat.history == group.history
            && (chat.extras.isRenamed || chat.title.utf8.elementsEqual(group.title.utf8))
    }

    private func refusal(of group: CreateGroup) -> MembershipRefusal? {
        if group.title.utf8.count > MembershipBounds.titleBytesMaximum {
            return .invalidField("title")
        }
        if group.key.count > MembershipBounds.idempotencyKeyBytesMaximum {
            return .invalidField("idempotency_key")
        }
        if let settings = group.settings, let field = GroupEdit(settings: settings).invalidField {
            return .invalidField(field.name)
        }
        return group.reuses && group.allMembers.isEmpty ? .invalidField("reuse") : nil
    }

    var nextChat: ChatID { ChatID(restores.chats.id(at: chats.count)) }

    /// Finds the oldest group chat that a creation can reuse. Returns a reply if other membership
    /// groups must be asked first.
    ///
    /// The membership group of the member with the smallest id decides, and creates the chat if
    /// there is none. So if two callers ask at the same time, the second finds the chat of the
    /// first.
    private func search(for wanted: CreateGroup, found oldest: inout FoundChat?) -> MembershipReply?
    {
        let members = wanted.allMembers
        guard let smallest = index(of: members[0]) else {
            return .referred(to: .inAccounts(members[0]))
        }
        // The chat is in the chat list of every member, so the shortest list suffices.
        let own = members.compactMap(index(of:))
        let shortest = own.min { users[$0].chats.count < users[$1].chats.count } ?? smallest
        oldest = group(among: users[shortest].chats, of: members, isSealed: wanted.isSealed).map(
            found)
        guard isDivided else { return nil }
        let directs = Set(users[smallest].directsElsewhere.all.map(\.chat))
        let candidates = users[shortest].chats.filter { chat in
            !holds(chat) && !directs.contains(chat) && own.allSatisfy { users[$0].isListed(chat) }
        }
        guard !candidates.isEmpty else { return nil }
        guard let search = context.search, search.candidatesHash == GroupSearch.hash(of: candidates)
        else { return .partition(.search(candidates)) }
        oldest = [oldest, search.oldest].compactMap(\.self).min { $0.chat < $1.chat }
        return nil
    }

    /// The index in `chats` of the first candidate that is a group chat with exactly `members`. The
    /// members must be ascending.
    func group(among candidates: [ChatID], of members: [UserID], isSealed: Bool) -> Int? {
        for chat in candidates {
            guard let index = index(of: chat), chats[index].isSealed == isSealed else { continue }
            if chats[index].kind == .group, chats[index].hasExactly(members) { return index }
        }
        return nil
    }

    /// An existing chat as the answer to a creation.
    func found(at index: Int) -> FoundChat {
        FoundChat(chat: chats[index].chat, version: chats[index].version, isNew: false)
    }

    private mutating func open(
        _ group: CreateGroup, members: [UserID], for app: AppChat?, _ asking: Bool,
        into effects: inout [MembershipEffect]
    ) -> FoundChat {
        var chat = ChatRecord(
            chat: nextChat, kind: .group, history: group.history, title: group.title)
        if group.isSealed { chat.extras.settings.isSealed = true }
        if let settings = group.settings { chat.extras.settings.apply(settings) }
        let owner = group.isByKey ? nil : group.actor
        for user in members { chat.addMember(user, role: user == owner ? .owner : .member) }
        _ = open(chat, by: group.actor, for: app, asking: asking, into: &effects)
        return FoundChat(chat: chat.chat, version: 1, isNew: true)
    }

    /// Adds a chat with its first members to the state. Returns its index.
    private mutating func open(
        _ chat: ChatRecord, by actor: UserID, for app: AppChat?, asking: Bool,
        into effects: inout [MembershipEffect]
    ) -> Int {
        let index = chats.count
        restores.chats.advance()
        chats.append(chat)
        if let data = app?.storedData { chats[index].extras.settings.data = data }
        // Put the creation into the outbox, for the chat's message group. `Action.create` has its
        // own field for `isSealed`, so its settings leave that out.
        var settings = chats[index].extras.settings
        settings.isSealed = false
        let action = MembershipChange.Action.create(
            kind: chat.kind, history: chat.history, title: chat.title, members: chat.chatMembers,
            time: app?.time, isSealed: chat.isSealed,
            settings: settings == GroupSettings() ? nil : settings)
        _ = decide(action, by: actor, in: index, into: &effects)
        // Add the chat to each member's chat list.
        for member in chat.members {
            let (peer, sender) = (chat.peer(of: member.user), asking ? actor : nil)
            send(.list(chat.chat, for: member.user, peer: peer, sender: sender), into: &effects)
        }
        return index
    }
}
