internal import Base
internal import ChatTypes
internal import MembershipWire

// What notifications need to know of an account.

extension PushRecipient {
    init(_ user: UserID, _ state: UserState, devices: [PushDevice], at now: WallTime) {
        func chats(_ isWanted: (ChatSettings) -> Bool) -> [ChatID] {
            state.settings.filter { isWanted($0.value) }.map(\.key)
        }
        // A chat whose chat request the user has declined counts as muted. Otherwise messages from
        // just before the decline would notify like those of an accepted chat.
        let muted = chats { $0.mutedUntil > now || $0.request?.isDeclined == true }
        self.init(
            user: user, devices: devices, muted: muted,
            mentionsOnly: chats(\.notifiesMentionsOnly),
            uncounted: chats { !$0.mayBeCounted(at: now) }
        )
        // The chats that are archived only until their next message. `point` is the place in the
        // chat's history after which a message brings the chat back from the archive.
        archived = state.settings.compactMap { chat, own in
            own.returnsAfter(at: now).map { ArchivedChat(chat: chat, point: $0) }
        }
    }
}

extension FilteringRecipient {
    init(_ recipient: PushRecipient, _ state: UserState) {
        self.init(recipient, blocked: state.friends.blocked, cleared: state.clearedChats)
    }
}

extension RequestedChats {
    init(to user: UserState, at now: WallTime) {
        self.init()
        // The friends who may have added the user to a group chat within the last day. The account
        // keeps them in one list with the senders of chat requests, so pick out the friends.
        addingFriends = user.privacy.recentSenders(at: now).filter {
            user.friends.relations[$0] == .friend
        }
        for (chat, own) in user.settings {
            guard let request = own.request, !request.isDeclined else { continue }
            // `ringing` lists the chat requests that cause a notification.
            if request.isSilent { silent.append(chat) } else { ringing.append(chat) }
        }
    }
}
