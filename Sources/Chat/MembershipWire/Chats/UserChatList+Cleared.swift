public import Base
public import ChatTypes

// Reads the user's personal settings of chats. `settings` lists the chats that have any, and
// `values` has their settings in the same order.
extension UserChatList {
    public func settings(of chat: ChatID) -> ChatSettings {
        settings.firstIndex(of: chat).map { values[$0] } ?? ChatSettings()
    }

    /// The archived chats that a new message would unarchive, ascending.
    public func archived(at now: WallTime) -> [ArchivedChat] {
        zip(settings, values).compactMap { chat, own in
            own.returnsAfter(at: now).map { ArchivedChat(chat: chat, point: $0) }
        }
    }

    /// The chats whose old messages the user has cleared, which hides them from this user only;
    /// ascending.
    public var cleared: [ClearedChat] {
        zip(settings, values).filter { $1.hiddenThrough > .zero }.map {
            ClearedChat(chat: $0, through: $1.hiddenThrough)
        }
    }
}

extension MembershipQuery {
    /// Asks for the chat list without the user's recent changes (`UserUpdates`), by asking for
    /// those after the highest possible log index.
    public static func chatList(of user: UserID) -> MembershipQuery {
        .chatList(user: user, since: LogIndex(.max))
    }

    /// For a caller that needs only the number and the partitions of the user's chats. The answer
    /// leaves out the user's chat settings and blocks if the format allows that.
    public static func partitions(of user: UserID, in format: ClusterFormat) -> MembershipQuery {
        let known: KnownSettings? = format.has(.knownSettings) ? KnownSettings.unwanted : nil
        return .chatList(user: user, since: LogIndex(.max), known: known)
    }
}
