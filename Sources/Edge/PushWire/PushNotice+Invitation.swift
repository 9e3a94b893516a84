public import Base

extension PushNotice {
    /// Another user has added the recipient to a group chat, or has sent a friend request.
    public struct Invitation: Hashable, Sendable {
        /// The group chat to which the recipient was added.
        public struct Group: Hashable, Sendable {
            public var chat: ChatID
            /// The `seq` of the entry that adds the recipient.
            public var seq: SequenceNumber
            public var title: String
            /// Whether the chat is a chat request, which the recipient has to accept.
            public var isRequest: Bool

            public init(
                _ chat: ChatID, joinedAt seq: SequenceNumber, title: String, isRequest: Bool
            ) {
                self.chat = chat
                self.seq = seq
                self.title = title
                self.isRequest = isRequest
            }
        }

        public var sender: UserID
        public var senderName: String
        public var time: WallTime
        /// Nil for a friend request.
        public var group: Group?

        public init(
            from sender: UserID, named name: String, at time: WallTime, to group: Group? = nil
        ) {
            self.sender = sender
            senderName = name
            self.time = time
            self.group = group
        }
    }
}

extension PushNotice.Invitation {
    private var shortName: String { PushText.cut(senderName, to: PushText.nameBytesMaximum) }
    private var shortTitle: String {
        PushText.cut(group?.title ?? "", to: PushText.nameBytesMaximum)
    }

    /// A notification replaces an older one with the same tag. For a group chat this is also the
    /// tag of the chat's messages, so the first message replaces the invitation.
    var tag: String { group.map { "chat-\($0.chat.digits)" } ?? "friend-\(sender.digits)" }

    /// The title and the body that a phone shows.
    var alert: JSONValue {
        let name = shortName.isEmpty ? "Somebody" : shortName
        guard group != nil else {
            return ["title": .text(name), "body": "Wants to be your friend"]
        }
        return shortTitle.isEmpty
            ? ["title": .text(name), "body": "Added you to a group"]
            : ["title": .text(shortTitle), "body": .text("\(name) added you")]
    }

    /// The JSON fields that apps read. `user` is the recipient.
    func members(for user: UserID) -> JSONObject {
        var members: JSONObject = [
            "kind": group == nil ? "friend_request" : "added", "user": .text(user.digits),
            "sender": .text(sender.digits),
        ]
        guard let group else { return members }
        members.set("chat", to: .text(group.chat.digits))
        members.set("seq", to: .count(group.seq.rawValue))
        if group.isRequest { members.set("request", to: true) }
        return members
    }

    /// Adds the fields for an app that composes the notification's text itself.
    func addTexts(to members: inout JSONObject) {
        members.set("time", to: .integer(time.milliseconds))
        for (key, text) in [("name", shortName), ("title", shortTitle)] where !text.isEmpty {
            members.set(key, to: .text(text))
        }
    }
}
