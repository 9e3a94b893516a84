public import Base
import MembershipWire

/// The external ids of some users and chats: the ids by which the app's own server knows them. They
/// come from the answer to `lookUp(users:chats:)`.
public struct ExternalIDs: Sendable {
    /// Both tables are used only for lookups, so their order does not matter.
    public private(set) var users: [UserID: String] = [:]
    public private(set) var chats: [ChatID: String] = [:]

    public static func lookUp(users: [UserID] = [], chats: [ChatID] = []) -> ClusterRequest {
        .lookUp(.app(.externalIDs(users: users, chats: chats)))
    }

    /// Nil if the look-up has failed.
    public init?(_ response: ClusterResponse) {
        guard case .found(.app(.externalIDs(let ofUsers, let ofChats))) = response else {
            return nil
        }
        for id in ofUsers { users[id.owner] = id.text.text }
        for id in ofChats { chats[id.owner] = id.text.text }
    }
}

/// The chat and the users that an event is about. A hook with `externalIDs` gets the app's own ids
/// for them in the event's field `external`.
public struct EventSubjects: Hashable, Sendable {
    private let chat: ChatID?
    /// The user who has acted.
    private let from: UserID?
    /// The user who is affected.
    private let user: UserID?

    public init(chat: ChatID? = nil, from: UserID? = nil, user: UserID? = nil) {
        (self.chat, self.from, self.user) = (chat, from, user)
    }

    /// One look-up for all these events. `ExternalIDs` reads its answer.
    public static func lookUp(for events: [EventSubjects]) -> ClusterRequest {
        let users = events.compactMap(\.from) + events.compactMap(\.user)
        return ExternalIDs.lookUp(
            users: Set(users).sorted(), chats: Set(events.compactMap(\.chat)).sorted())
    }

    /// Returns the event with the field `external` at its end.
    ///
    /// - Precondition: `event` is a JSON object that has a field, and ends with its brace.
    public func adding(_ ids: ExternalIDs, to event: Bytes) -> Bytes {
        var writer = ByteWriter(reserving: event.count + 128)
        writer.writeRaw(event.slice(0..<event.count - 1))
        writer.write(UInt8(ascii: ","))
        writer.writeJSON { json in
            json.key("external")
            json.beginObject()
            json.member("chat", ifAny: chat.flatMap { ids.chats[$0] })
            json.member("from", ifAny: from.flatMap { ids.users[$0] })
            json.member("user", ifAny: user.flatMap { ids.users[$0] })
            json.endObject()
        }
        writer.write(UInt8(ascii: "}"))
        return writer.take()
    }
}
