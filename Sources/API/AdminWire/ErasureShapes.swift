public import Base

/// One thing that was deleted or erased. A restore brings such things back, so operators list the
/// erasures of a cluster and apply them to the restored one. An erasure has ids and a time, and no
/// content.
public enum Erasure: AdminShape, Comparable {
    /// The chat with all its entries. This case sorts first, so a chat is deleted before its
    /// messages. They then need not be deleted one by one, which only a member could do.
    case deletedChat(ChatID)
    /// One message. The erasure applies only if the message was written no later than `notAfter`,
    /// because after a restore a newer message can have the same `seq`.
    case deletedMessage(ChatID, SequenceNumber, notAfter: WallTime)
    /// The account only. The user's messages remain.
    case deletedAccount(UserID)
    /// The account with its name, texts and files.
    case erasedUser(UserID)

    /// Converts a message group's record of a deletion, in which `seq` 0 stands for the whole chat.
    public init(deletionOf seq: SequenceNumber, in chat: ChatID, notAfter time: WallTime) {
        self = seq == .zero ? .deletedChat(chat) : .deletedMessage(chat, seq, notAfter: time)
    }

    fileprivate var isChat: Bool { if case .deletedChat = self { true } else { false } }

    public func writeMembers(into json: inout JSONWriter) {
        switch self {
        case .deletedChat(let chat):
            json.member("kind", "deleted-chat")
            json.member("chat", named: chat)
        case .deletedMessage(let chat, let seq, let time):
            json.member("kind", "deleted-message")
            json.member("chat", named: chat)
            json.member("seq", seq.rawValue)
            json.member("not_after", time.milliseconds)
        case .deletedAccount(let user):
            json.member("kind", "deleted-account")
            json.member("user", named: user)
        case .erasedUser(let user):
            json.member("kind", "erased-user")
            json.member("user", named: user)
        }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "erasure")
        switch try fields.text("kind") {
        case "deleted-chat": self = .deletedChat(try fields.named("chat"))
        case "deleted-message":
            let seq: UInt64 = try fields.number("seq")
            guard seq > 0 else { throw .invalidField("seq", expected: "at least 1") }
            self = .deletedMessage(
                try fields.named("chat"), SequenceNumber(seq),
                notAfter: WallTime(milliseconds: try fields.number("not_after")))
        case "deleted-account": self = .deletedAccount(try fields.named("user"))
        case "erased-user": self = .erasedUser(try fields.named("user"))
        default:
            let known = "deleted-chat, deleted-message, deleted-account, erased-user"
            throw .invalidField("kind", expected: "one of \(known)")
        }
    }
}

/// The body of `POST /admin/v1/erasures/list`.
public struct ErasureQuery: AdminShape, AdminInput {
    public enum Subject: String, CaseIterable, Hashable, Sendable {
        /// A membership group lists deleted accounts, and a message group erased users.
        case users
        /// A message group lists deleted messages and chats.
        case messages
    }

    public var group: ReplicaGroupID
    public var subject: Subject
    /// 0, or the `next` of the page before.
    public var position: Int

    public init(_ subject: Subject, of group: ReplicaGroupID, from position: Int) {
        (self.subject, self.group, self.position) = (subject, group, position)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("group", numbered: group)
        json.member("subject", subject.rawValue)
        json.member("from", Int64(position))
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "query")
        group = try fields.numbered("group")
        subject = try fields.choice("subject")
        position = try fields.size("from")
    }
}

/// The response to an `ErasureQuery`.
public struct ErasurePage: AdminShape {
    public var erasures: [Erasure]
    /// Nil on the last page. A page can be empty although more pages follow.
    public var next: Int?
    /// The other replica groups that the caller must ask for a complete list. A caller starts at
    /// `g1`, so only answers about `g1` have them. If `g1` has been split, it has no leader to ask.
    /// Any node then answers a query about `g1` with the subject `messages`, by an empty page that
    /// lists all membership groups and message groups.
    public var groups: [ReplicaGroupID] = []

    public init(_ erasures: [Erasure], next: Int?) { (self.erasures, self.next) = (erasures, next) }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("erasures", erasures.filter { !$0.isChat })
        // Deleted chats have a list of their own, because `clusterctl` of 0.9 reads them there.
        if erasures.contains(where: \.isChat) { json.member("chats", erasures.filter(\.isChat)) }
        json.member("next", ifAny: next.map { Int64($0) })
        if !groups.isEmpty { json.member("groups", ids: groups) }
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        erasures = fields.value("chats") == nil ? [] : try fields.list("chats")
        erasures += try fields.list("erasures") as [Erasure]
        next = fields.value("next") == nil ? nil : try fields.size("next")
        groups = try fields.idsIfAny("groups")
    }
}

/// The body of `POST /admin/v1/erasures/apply`. It is safe to retry.
public struct ErasureOrder: AdminShape, AdminInput {
    public var erasure: Erasure
    /// The node changes nothing, and only checks whether the user, the chat or the message exists.
    public var isDryRun: Bool

    public init(_ erasure: Erasure, isDryRun: Bool) {
        (self.erasure, self.isDryRun) = (erasure, isDryRun)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("erasure", shape: erasure)
        json.member("dry_run", isDryRun)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "order")
        erasure = try fields.shape("erasure")
        isDryRun = try fields.flagIfAny("dry_run")
    }
}

/// The response to an `ErasureOrder`, and to the deletion of a chat.
public struct ErasureResult: AdminShape {
    public enum Outcome: String, CaseIterable, Hashable, Sendable {
        case applied
        /// The outcome of a dry run: the erasure would be applied.
        case pending
        /// The user, chat or message was already deleted or erased.
        case unchanged
        /// The cluster has no such user, chat or message.
        case absent
        /// The chat or the message exists, and cannot be deleted.
        case failed
    }

    public var outcome: Outcome
    /// For people: the account's name, or why the outcome is `absent` or `failed`.
    public var detail: String

    public init(_ outcome: Outcome, _ detail: String = "") {
        (self.outcome, self.detail) = (outcome, detail)
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("outcome", outcome.rawValue)
        json.member("detail", detail)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "answer")
        outcome = try fields.choice("outcome")
        detail = try fields.text("detail")
    }
}
