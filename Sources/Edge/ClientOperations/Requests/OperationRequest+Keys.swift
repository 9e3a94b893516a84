import Base
import ChatTypes
import ChatWire
import MembershipWire

/// What the caller may do if it is a server key. A key has rights such as `read`, `write`,
/// `members` and `users`. The right `chats` extends the first three to chats of which the key is no
/// member. If `serverKey?.bot == user`, the key acts as its own bot, and not on behalf of a user.
///
/// The replica groups do not know a key's rights, so the operation checks `managesChats(with:)` and
/// sets a flag in its requests: through `ChatReader`, `groupCommand`, or the `key` of a post.
/// Without the flag, the groups treat the key as its bot, so a new operation grants no right by
/// accident. The list of invites needs `members` and not `read`, because a code lets its holder
/// join and write.
extension OperationRequest {
    /// Whether a server key makes the call: over HTTP, or in its session.
    var isFromKey: Bool { serverKey != nil || identity.ownKey != nil }

    /// Whether the caller is a server key with this right, as its bot or on behalf of a user.
    func isKey(with right: KeyRight) -> Bool { serverKey?.rights.contains(right) == true }

    /// Throws unless the caller is a server key with this right.
    func require(_ right: KeyRight) throws(ErrorReport) {
        guard isKey(with: right) else { throw .lacking(right) }
    }

    /// Whether the caller is a key that may use this right in every chat, without being a member.
    /// On behalf of a user, a key may only do what that user may.
    func managesChats(with right: KeyRight) -> Bool {
        serverKey?.bot == user && isKey(with: .chats) && isKey(with: right)
    }

    /// Whether the caller is a key that may remove what anybody has written, uploaded or set as a
    /// reaction. It does not need the right `chats` for that.
    var moderatesAsKey: Bool { serverKey?.bot == user && isKey(with: .write) }

    var chatReader: ChatReader { ChatReader(user: user, isKey: managesChats(with: .read)) }

    /// The command for the caller's change of a group chat. For a server key that manages chats,
    /// the command says that the caller need not be a member.
    func groupCommand(
        _ change: GroupCommand.Change, in chat: ChatID, at importTime: WallTime? = nil
    ) -> GroupCommand {
        var command = GroupCommand(change, in: chat, by: user)
        command.isByKey = managesChats(with: .members)
        command.importTime = importTime
        return command
    }

    /// The parameter `time`, with which an import backdates a change of a chat. The times in a chat
    /// never decrease, so a change dated today would keep the import from adding older messages.
    func importTime() throws(ErrorReport) -> WallTime? {
        guard let milliseconds = try query.number("time") else { return nil }
        try require(.import)
        return WallTime(milliseconds: Int64(milliseconds))
    }

    /// Whether the caller may see and use the app's ids of users and chats.
    var seesExternalIDs: Bool { isKey(with: .read) || isKey(with: .users) || isKey(with: .chats) }

    /// Refuses a server key's call without `On-Behalf-Of`. A forgotten header must not make the key
    /// delete or disable its own bot.
    func refuseOwnBot() throws(ErrorReport) {
        guard serverKey?.bot == user else { return }
        throw .invalidField("On-Behalf-Of", "must name the user: this call would end the key's bot")
    }
}

extension ErrorReport {
    static func lacking(_ right: KeyRight) -> ErrorReport {
        ErrorReport(.notAllowed, "this needs a server key with the right \(right.jsonName)")
    }
}
