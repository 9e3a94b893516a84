public import Base
import ChatTypes

/// The body of `PATCH /v1/chats/{id}`.
public struct GroupEditRequest: Hashable, Sendable {
    public var edit: GroupEdit

    public init(_ edit: GroupEdit) { self.edit = edit }
}

/// The answer to `PATCH /v1/chats/{id}`.
public struct GroupEditAnswer: Hashable, Sendable {
    /// From the entry with this `seq` on, the chat has the requested values.
    public var seq: SequenceNumber
    /// Echoes the request's `expire_s`.
    public var expireSeconds: UInt32?

    public init(seq: SequenceNumber) { self.seq = seq }
}

/// The body of `POST /v1/chats/{id}/invites`.
public struct InviteRequest: Hashable, Sendable {
    /// How many users may join; nil for any number.
    public var uses: UInt64?
    public var expires: WallTime?

    public init(uses: UInt64? = nil, expires: WallTime? = nil) {
        self.uses = uses
        self.expires = expires
    }
}

/// An invite to a group chat. The list of invites has all fields, and the answer to the creation of
/// one has only `code`.
public struct InviteAnswer: Hashable, Sendable {
    public var code: String
    /// How many users may still join.
    public var uses: UInt64?
    public var expires: WallTime?

    public init(code: String, uses: UInt64? = nil, expires: WallTime? = nil) {
        self.code = code
        self.uses = uses
        self.expires = expires
    }
}

/// The answer to `GET /v1/chats/{id}/invites`.
public struct InvitesAnswer: Hashable, Sendable {
    public var invites: [InviteAnswer]

    public init(invites: [InviteAnswer]) { self.invites = invites }
}

/// The answer to `GET /v1/invites/{code}`: the group chat that the invite is for.
public struct InvitedGroupAnswer: Hashable, Sendable {
    public var chat: ChatID
    public var title: String?
    public var avatar: String?
    public var membersCount: UInt64

    public init(chat: ChatID, title: String?, avatar: String?, membersCount: UInt64) {
        self.chat = chat
        self.title = title
        self.avatar = avatar
        self.membersCount = membersCount
    }
}

extension GroupEditRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("title", ifAny: edit.title)
        edit.settings.writeMembers(into: &json)
    }

    init(from fields: Fields) throws(ErrorReport) {
        edit = GroupEdit(
            title: try fields.optionalText("title"), settings: try GroupSettings(fields))
        if fields.optional("sealed") != nil { throw .invalidField("sealed", GroupEdit.sealedRule) }
        if let field = edit.invalidField { throw .invalidField(field.name, field.reason) }
    }
}

extension GroupEditAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("seq", seq)
        json.member("expire_s", ifAny: expireSeconds.map { UInt64($0) })
    }

    init(from fields: Fields) throws(ErrorReport) {
        seq = try fields.sequence("seq")
        expireSeconds = try GroupSettings(fields).expireSeconds
    }
}

extension InviteRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("uses", ifAny: uses)
        json.member("expires", ifAny: expires?.milliseconds)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            uses: try fields.optionalNumber("uses"), expires: try fields.optionalTime("expires"))
        guard uses != 0 else { throw .invalidField("uses", "must be 1 or more") }
    }
}

extension InviteAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("invite", code)
        json.member("uses", ifAny: uses)
        json.member("expires", ifAny: expires?.milliseconds)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            code: try fields.text("invite"), uses: try fields.optionalNumber("uses"),
            expires: try fields.optionalTime("expires"))
    }
}

extension InvitesAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) { json.members("invites", invites) }

    init(from fields: Fields) throws(ErrorReport) {
        invites = try fields.list("invites") { invite throws(ErrorReport) in
            try InviteAnswer(from: invite)
        }
    }
}

extension InvitedGroupAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("chat", chat)
        json.member("title", ifAny: title)
        json.member("avatar", ifAny: avatar)
        json.member("members_count", membersCount)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            chat: try fields.identifier("chat"), title: try fields.optionalText("title"),
            avatar: try fields.optionalText("avatar"),
            membersCount: try fields.number("members_count"))
    }
}
