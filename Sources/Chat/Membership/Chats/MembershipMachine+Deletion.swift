internal import Base
internal import ChatTypes
internal import MembershipWire
internal import Settings

// Deletes chats. An `index` is a chat's position in `chats`. The cross-partition command `unlist`
// removes a chat from a member's chat list.
extension MembershipMachine {
    /// The chat's index in `chats`; nil if this group does not have it, or it is deleted.
    func living(_ chat: ChatID) -> Int? {
        index(of: chat).flatMap { chats[$0].isDeleted ? nil : $0 }
    }

    /// Deletes a chat. If the chat was deleted before, the reply has `isNew` false. The reply is
    /// still `pending` until the chat's message group has applied that earlier deletion. So the
    /// caller is never told that a chat is gone while the chat can still be read.
    mutating func deleteChat(
        at index: Int, by actor: ChatActor, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let isNew = !chats[index].isDeleted
        if isNew {
            guard let role = chats[index].role(of: actor) else { return .refused(.notFound) }
            // An app may have created the chat, with one of its users as the owner. Such a chat has
            // an external id, and only a server key may delete it.
            guard actor.isKey || role == .owner && apps.externalChats[chats[index].chat].isEmpty
            else { return .refused(.notAllowed) }
            endChat(at: index, by: actor.user, into: &effects)
        }
        return chats[index].reply(version: chats[index].version, isNew: isNew)
    }

    /// Ends all memberships with one change. It frees the chat's external id, and lets the two
    /// users of a direct chat create a new one.
    mutating func endChat(at index: Int, by actor: UserID, into effects: inout [MembershipEffect]) {
        let (chat, members) = (chats[index].chat, chats[index].members.map(\.user))
        // This comes first, because `unlist` looks up the other member of a direct chat in `chats`.
        for user in members { send(.unlist(chat, for: user), into: &effects) }
        if chats[index].kind == .direct { directs.remove(index, for: DirectPair(chats[index])) }
        let external = apps.retireExternalID(of: chat)
        if !external.isEmpty {
            enqueue(.release(UniqueKey(.externalChat, external), by: chat.rawValue))
        }
        chats[index].markAsDeleted()
        _ = decide(.delete(members: members), by: actor, in: index, into: &effects)
    }

    // MARK: Freeing

    /// Whether this group has had the chat, and has kept only its id.
    func hasFreed(_ chat: ChatID) -> Bool {
        let place: Int? = restores.chats.place(of: chat.rawValue, among: chats.count)
        return place.map { chats.isFreed(at: $0) } ?? false
    }

    /// Drops what this group has of chats that their message group has freed. It refuses if one of
    /// them must wait for its outbox, so that the command is sent again.
    mutating func freeChats(_ freed: [FreedChat]) -> MembershipReply {
        var isComplete: Bool = true
        // Each account is changed once, however many of the chats it had.
        var left = SortedMap<UserID, [ChatID]>()
        for one in freed {
            if let place: Int = index(of: one.chat) {
                // A recovery has lost the deletion, and the reconciliation will repeat it.
                guard chats[place].isDeleted else { continue }
                guard chats[place].pending.isEmpty else {
                    isComplete = false
                    continue
                }
                freeChat(at: place)
            }
            for user in one.formerMembers { left[user, default: []].append(one.chat) }
        }
        for (user, ids) in left {
            if let account: Int = index(of: user) { users[account].forget(freed: Set(ids)) }
        }
        return isComplete ? .recorded : .refused(.notAllowed)
    }

    /// - Precondition: the chat is deleted, and has no change in the outbox.
    mutating func freeChat(at index: Int) {
        if isPlanted(.deletedChatKeepsRecord) { return }
        let chat: ChatID = chats[index].chat
        apps.forget(freed: chat)
        chats.free(at: index)
        // The log and the last snapshot still have the chat's external id.
        erasuresCount += 1
    }
}
