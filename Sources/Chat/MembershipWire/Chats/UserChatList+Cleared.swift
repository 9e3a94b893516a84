public import Base
public import ChatTypes

extension UserChatList {
    public func settings(of chat: ChatID) -> ChatSettings {
        settings.firstIndex(of: chat).map { values[$0] } ?? ChatSettings()
    }

    /// The archived chats that a new message would bring back, ascending.
    public func archived(at now: WallTime) -> [ArchivedChat] {
        zip(settings, values).compactMap { chat, own in
            own.returnsAfter(at: now).map { ArchivedChat(chat: chat, point: $0) }
        }
    }

    /// The chats that the user has cleared, ascending.
    public var cleared: [ClearedChat] {
        zip(settings, values).filter { $1.hiddenThrough > .zero }.map {
            ClearedChat(chat: $0, through: $1.hiddenThrough)
        }
    }
}

extension MembershipQuery {
    /// Asks for the chat list without any `UserUpdate`s.
    public static func chatList(of user: UserID) -> MembershipQuery {
        .chatList(user: user, since: LogIndex(.max))
    }
}
