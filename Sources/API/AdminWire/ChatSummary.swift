public import Base
public import ChatTypes

/// A chat as the operator's web page shows it. It has no messages, and names no member but the
/// owner.
public struct ChatSummary: AdminShape {
    public let chat: ChatID
    public let kind: ChatKind
    /// The message group that stores it.
    public let group: ReplicaGroupID
    public var title = ""
    /// The `seq` of the chat's newest entry.
    public var head = SequenceNumber.zero
    public var membersCount: UInt64 = 0
    public var owner: UserID?
    /// The app's id for the chat.
    public var external: String?

    public init(chat: ChatID, kind: ChatKind, group: ReplicaGroupID) {
        (self.chat, self.kind, self.group) = (chat, kind, group)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("chat", named: chat)
        json.member("kind", kind.jsonName)
        json.member("group", numbered: group)
        json.member("title", title)
        json.member("head", numbered: head)
        json.member("members_count", membersCount)
        json.member("owner", ifAny: owner?.digits)
        json.member("external", ifAny: external)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "chat")
        self.init(
            chat: try fields.named("chat"), kind: try fields.choice("kind"),
            group: try fields.numbered("group"))
        title = try fields.text("title")
        head = try fields.numbered("head")
        membersCount = try fields.number("members_count")
        owner = try fields.namedIfAny("owner")
        external = try fields.textIfAny("external")
    }
}
