internal import Base
internal import ChatTypes
internal import MembershipWire

extension MembershipMachine {
    /// The place of a chat that is not deleted.
    func living(_ chat: ChatID) -> Int? {
        index(of: chat).flatMap { chats[$0].isDeleted ? nil : $0 }
    }

    /// Deletes a chat. The reply is not `isNew` if the chat was deleted before. Its caller still
    /// waits for that change, so that no answer calls a chat gone that can be read.
    mutating func deleteChat(
        at index: Int, by actor: ChatActor, into effects: inout [MembershipEffect]
    ) -> MembershipReply {
        let isNew = !chats[index].isDeleted
        if isNew {
            guard let role = chats[index].role(of: actor) else { return .refused(.notFound) }
            // A chat that an app has made on behalf of a customer has her as its owner.
            guard actor.isKey || role == .owner && apps.externalChats[chats[index].chat].isEmpty
            else { return .refused(.notAllowed) }
            endChat(at: index, by: actor.user, into: &effects)
        }
        return chats[index].reply(version: chats[index].version, isNew: isNew)
    }

    /// Ends all memberships with one change, and frees the chat's pair and its external id.
    mutating func endChat(at index: Int, by actor: UserID, into effects: inout [MembershipEffect]) {
        let (chat, members) = (chats[index].chat, chats[index].members.map(\.user))
        // First, because `unlist` reads the peer of a direct chat from the record.
        for user in members { send(.unlist(chat, for: user), into: &effects) }
        if chats[index].kind == .direct { directs.remove(index, for: DirectPair(chats[index])) }
        let external = apps.retireExternalID(of: chat)
        if !external.isEmpty {
            enqueue(.release(UniqueKey(.externalChat, external), by: chat.rawValue))
        }
        chats[index].markAsDeleted()
        _ = decide(.delete(members: members), by: actor, in: index, into: &effects)
    }
}
