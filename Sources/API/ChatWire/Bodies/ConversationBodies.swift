public import Base
import ChatTypes

/// The body of `POST /v1/chats`.
public enum ConversationRequest: Hashable, Sendable {
    case direct(with: UserID)
    case group(GroupRequest)
}

/// The group chat that `POST /v1/chats` shall create.
public struct GroupRequest: Hashable, Sendable {
    public var title: String?
    /// Ascending and without duplicates. At most `membersMaximum`.
    public var members: [UserID]
    public var history = HistoryAccess.all
    /// If a group chat with exactly these members exists, return it and create none.
    public var isReused = false
    /// Whether the chat is end-to-end encrypted, and so takes only ciphertext.
    public var isSealed = false
    /// Only `avatar`, `about`, `posting` and `slowSeconds` take effect in a new group chat.
    public var settings = GroupSettings()

    /// A request with more members is refused with `limit_reached`. This is also the highest value
    /// of the setting `chats.membersMaximum`.
    public static let membersMaximum = 10_000

    public init(title: String? = nil, members: [UserID]) {
        self.title = title
        self.members = members
    }
}

/// The answer to `POST /v1/chats`.
public struct ConversationAnswer: Hashable, Sendable {
    public var chat: ChatID
    /// The first entry of a new chat, or the newest entry of an existing one.
    public var seq: SequenceNumber
    /// Confirms that the chat is end-to-end encrypted, as requested.
    public var isSealed = false
    /// The fields of the request that have not taken effect.
    public var ignored: [String] = []

    public init(chat: ChatID, seq: SequenceNumber) {
        self.chat = chat
        self.seq = seq
    }
}

/// The body of `PUT /v1/chats/{id}/members/{user}`.
public struct MemberRequest: Hashable, Sendable {
    public var role: ChatRole?
    /// Forbids the member to write until this time. Time 0 lifts the restriction.
    public var silencedUntil: WallTime?

    public init(role: ChatRole? = nil, silencedUntil: WallTime? = nil) {
        self.role = role
        self.silencedUntil = silencedUntil
    }
}

/// The answer to a change of members. The change is then in force on all nodes.
public struct MemberAnswer: Hashable, Sendable {
    /// The `seq` of the chat's entry for the change.
    public var seq: SequenceNumber
    /// Rises with each change of the chat's members or settings.
    public var membersVersion: UInt64

    public init(seq: SequenceNumber, membersVersion: UInt64) {
        self.seq = seq
        self.membersVersion = membersVersion
    }
}

/// The answer to `GET /v1/chats/{id}/members`.
public struct MembersAnswer: Hashable, Sendable {
    public var members: [ChatMember]
    /// The members who may not write at present, and until when.
    public var silences = UserTimes()
    /// The app's own ids, for the members that have one. Only server keys see these.
    public var externalIDs: [UserID: String] = [:]
    public var membersVersion: UInt64

    public init(members: [ChatMember], membersVersion: UInt64) {
        self.members = members
        self.membersVersion = membersVersion
    }
}

/// The body of `PUT /v1/chats/{id}/marks`: one position or both.
public struct MarksRequest: Hashable, Sendable {
    public var delivered: SequenceNumber?
    public var read: SequenceNumber?
    /// Where `read` applies: in the whole chat, in its main conversation, or in one thread.
    public var threads = ThreadFilter.everything

    public init(delivered: SequenceNumber? = nil, read: SequenceNumber? = nil) {
        self.delivered = delivered
        self.read = read
    }
}

/// The answer to `GET /v1/chats/{id}/receipts`: the positions of the other members.
public struct ReceiptsAnswer: Hashable, Sendable {
    public struct Member: Hashable, Sendable {
        public var user: UserID
        public var delivered: SequenceNumber
        /// Nil if this member or the caller has turned receipts off.
        public var read: SequenceNumber?

        public init(user: UserID, delivered: SequenceNumber, read: SequenceNumber?) {
            self.user = user
            self.delivered = delivered
            self.read = read
        }
    }

    public var receipts: [Member]

    public init(receipts: [Member]) { self.receipts = receipts }
}

extension ConversationRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        switch self {
        case .direct(let user):
            json.member("kind", ChatKind.direct.jsonName)
            json.member("user", user)
        case .group(let group):
            json.member("kind", ChatKind.group.jsonName)
            json.member("title", ifAny: group.title)
            json.key("members")
            json.beginArray()
            for member in group.members { json.digits(member.rawValue) }
            json.endArray()
            json.member("history", group.history.jsonName)
            json.member("reuse", ifTrue: group.isReused)
            var settings = group.settings
            settings.isSealed = settings.isSealed || group.isSealed
            settings.writeMembers(into: &json)
        }
    }

    init(from fields: Fields) throws(ErrorReport) {
        // `expire_s`, and `sealed` in a direct chat, are refused and not ignored. The caller would
        // otherwise believe that its messages expire or are encrypted.
        guard fields.optional("expire_s") == nil else {
            throw .invalidField(
                "expire_s", "is set with PATCH /v1/chats/{id}, once the chat exists")
        }
        switch try fields.choice("kind", ChatKind.self) {
        case .direct:
            guard try fields.optionalFlag("sealed") != true else {
                throw .invalidField("sealed", "needs the kind group, also for two people")
            }
            self = .direct(with: try fields.identifier("user"))
        case .group: self = .group(try GroupRequest(fields))
        }
    }
}

extension GroupRequest {
    init(_ fields: Fields) throws(ErrorReport) {
        _ = try fields.require("members", fields.optional("members"))
        let members = try fields.identifiers("members", UserID.self)
        guard members.count <= Self.membersMaximum else {
            let limit = ReachedLimit(of: .request, Self.membersMaximum, "members")
            throw ErrorReport(.limitReached, "members: \(limit)")
        }
        self.init(title: try fields.optionalText("title"), members: Self.set(of: members))
        history = try fields.optionalChoice("history") ?? .all
        isReused = try fields.optionalFlag("reuse") ?? false
        settings = try GroupSettings(ofNewGroup: fields)
        if let field = GroupEdit(title: title, settings: settings).invalidField {
            throw .invalidField(field.name, field.reason)
        }
        isSealed = try fields.optionalFlag("sealed") ?? false
    }

    /// The members in ascending order, without duplicates.
    private static func set(of members: [UserID]) -> [UserID] {
        var set: [UserID] = []
        for member in members.sorted() where member != set.last { set.append(member) }
        return set
    }
}

extension ConversationAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("chat", chat)
        json.member("seq", seq)
        json.member("sealed", ifTrue: isSealed)
        json.members("ignored", ignored)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(chat: try fields.identifier("chat"), seq: try fields.sequence("seq"))
        isSealed = try fields.optionalFlag("sealed") ?? false
        ignored = try fields.texts("ignored")
    }
}

extension MemberRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("role", ifAny: role?.jsonName)
        json.member("silenced_until", ifAny: silencedUntil?.milliseconds)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            role: try fields.optionalChoice("role"),
            silencedUntil: try fields.optionalTime("silenced_until"))
    }
}

extension MemberAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("seq", seq)
        json.member("members_version", membersVersion)
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            seq: try fields.sequence("seq"), membersVersion: try fields.number("members_version"))
    }
}

extension MembersAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.key("members")
        json.beginArray()
        for member in members {
            json.beginObject()
            json.member("user", member.user)
            json.member("role", member.role.jsonName)
            json.member("silenced_until", ifAny: silences[member.user]?.milliseconds)
            json.member("external", ifAny: externalIDs[member.user])
            json.endObject()
        }
        json.endArray()
        json.member("members_version", membersVersion)
    }

    init(from fields: Fields) throws(ErrorReport) {
        var (silences, externalIDs) = (UserTimes(), [UserID: String]())
        let members = try fields.list("members") { member throws(ErrorReport) -> ChatMember in
            let user: UserID = try member.identifier("user")
            silences[user] = try member.optionalTime("silenced_until")
            externalIDs[user] = try member.optionalText("external")
            return ChatMember(
                user: user, role: ChatRole(jsonName: try member.text("role")) ?? .member)
        }
        self.init(members: members, membersVersion: try fields.number("members_version"))
        (self.silences, self.externalIDs) = (silences, externalIDs)
    }
}

extension MarksRequest: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.member("delivered", ifAny: delivered)
        json.member("read", ifAny: read)
        threads.writeMembers(into: &json)
    }

    init(from fields: Fields) throws(ErrorReport) {
        threads = try ThreadFilter(fields)
        delivered = try fields.optionalSequence("delivered")
        read = try fields.optionalSequence("read")
        guard delivered != nil || read != nil else {
            throw .invalidField("read", "is missing, and so is delivered")
        }
    }
}

extension ReceiptsAnswer: JSONBody {
    func writeMembers(into json: inout JSONWriter) {
        json.key("receipts")
        json.beginArray()
        for receipt in receipts {
            json.beginObject()
            json.member("user", receipt.user)
            json.member("delivered", receipt.delivered)
            json.member("read", ifAny: receipt.read)
            json.endObject()
        }
        json.endArray()
    }

    init(from fields: Fields) throws(ErrorReport) {
        self.init(
            receipts: try fields.list("receipts") { receipt throws(ErrorReport) in
                Member(
                    user: try receipt.identifier("user"),
                    delivered: try receipt.sequence("delivered"),
                    read: try receipt.optionalSequence("read"))
            })
    }
}
