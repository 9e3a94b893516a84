public import Base
import ChatTypes

/// A chat as one replica of its message group holds it.
///
/// Replicas at the same `head` must have the same `digest`. Operators and the fault injection tests
/// use this to find replicas that have diverged.
public struct ChatStatus: AdminShape {
    public var chat: ChatID
    public var kind: ChatKind
    public var title: String
    /// The message group that stores the chat. `shard` and `group` are two ids of it.
    public var shard: ShardID
    public var group: ReplicaGroupID
    /// The node that holds the replica.
    public var node: NodeID
    /// The `seq` of the chat's newest entry.
    public var head: SequenceNumber
    /// The number of messages up to and including `head`. Other entries do not count.
    public var ord: UInt64
    /// The running hash of the chat's entries up to `head`.
    public var digest: UInt64
    /// The version of the last change of members or settings that the replica has applied.
    public var membersVersion: UInt64
    public var members: [ChatMember]
    /// The app's id for the chat, if the node also has a replica of its membership group.
    public var external: String?

    public init(
        chat: ChatID, kind: ChatKind, title: String, shard: ShardID, group: ReplicaGroupID,
        node: NodeID
    ) {
        self.chat = chat
        self.kind = kind
        self.title = title
        self.shard = shard
        self.group = group
        self.node = node
        head = .zero
        ord = 0
        digest = 0
        membersVersion = 0
        members = []
    }

    public func writeMembers(into json: inout JSONWriter) {
        json.member("chat", named: chat)
        json.member("kind", kind.jsonName)
        json.member("title", title)
        json.member("shard", numbered: shard)
        json.member("group", numbered: group)
        json.member("node", numbered: node)
        json.member("head", numbered: head)
        json.member("ord", ord)
        json.member("digest", digest: digest)
        json.member("members_version", membersVersion)
        json.member("members", members)
        json.member("external", ifAny: external)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "chat")
        chat = try fields.named("chat")
        kind = try fields.choice("kind")
        title = try fields.text("title")
        shard = try fields.numbered("shard")
        group = try fields.numbered("group")
        node = try fields.numbered("node")
        head = try fields.numbered("head")
        ord = try fields.number("ord")
        digest = try fields.digest("digest")
        membersVersion = try fields.number("members_version")
        members = try fields.list("members")
        external = try fields.textIfAny("external")
    }
}

extension ChatMember: AdminShape {
    public func writeMembers(into json: inout JSONWriter) {
        json.member("user", named: user)
        json.member("role", role.jsonName)
    }

    public init(from value: JSONValue) throws(AdminFailure) {
        let fields = try AdminFields(value, of: "member")
        self.init(user: try fields.named("user"), role: try fields.choice("role"))
    }
}
