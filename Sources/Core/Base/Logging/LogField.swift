/// A typed value of a log line. Its key is the same in all events, and never changes.
public enum LogField: Hashable, Sendable {
    case group(ReplicaGroupID)
    /// Another node than the one that prints the line.
    case peer(NodeID)
    case replica(ReplicaID)
    case term(Term)
    /// A position in a group's Raft log.
    case index(LogIndex)
    case chat(ChatID)
    case user(UserID)
    case connection(ConnectionID)
    case milliseconds(Int64)
    case bytes(Int)
    case count(Int)
    case reason(String)
    case incarnation(Incarnation)
    /// The version of the ring.
    case epoch(RingEpoch)
    /// The cluster format.
    case format(ClusterFormat)
    /// A file in the data directory.
    case file(String)
    /// A position in that file, in bytes.
    case offset(Int)
    case znode(String)
    /// The key of a setting, such as `chats.membersMaximum`, and its value.
    case setting(String)
    case value(Int64)
    /// Where a client connected from.
    case address(String)
    /// The name of an account.
    case account(String)
    /// Which of the two connections to a peer is meant: `consensus` for Raft's messages, or `bulk`
    /// for requests, deliveries and snapshots.
    case channel(String)
    /// Who made a change, what was asked for, and how it ended: for the events named `audit.`.
    case actor(String)
    case action(String)
    case result(String)
    /// The name under which a hook (webhook) is configured.
    case hook(String)

    public enum Value: Hashable, Sendable {
        case integer(Int64)
        case text(String)
    }

    public var key: StaticString {
        switch self {
        case .group: "group"
        case .peer: "peer"
        case .replica: "replica"
        case .term: "term"
        case .index: "index"
        case .chat: "chat"
        case .user: "user"
        case .connection: "connection"
        case .milliseconds: "ms"
        case .bytes: "bytes"
        case .count: "count"
        case .reason: "reason"
        case .hook: "hook"
        case .incarnation: "incarnation"
        case .epoch: "epoch"
        case .format: "format"
        case .file: "file"
        case .offset: "offset"
        case .znode: "znode"
        case .setting: "setting"
        case .value: "value"
        case .address: "address"
        case .account: "account"
        case .channel: "channel"
        case .actor: "actor"
        case .action: "action"
        case .result: "result"
        }
    }

    /// Ids that use all 64 bits are strings, as in the client API, because a JSON number cannot
    /// hold them exactly.
    public var value: Value {
        switch self {
        case .group(let group): .integer(Int64(group.rawValue))
        case .peer(let node): .integer(Int64(node.rawValue))
        case .replica(let replica): .text(replica.digits)
        case .term(let term): .integer(Int64(clamping: term.rawValue))
        case .index(let index): .integer(Int64(clamping: index.rawValue))
        case .chat(let chat): .text(chat.digits)
        case .user(let user): .text(user.digits)
        case .connection(let connection): .integer(Int64(clamping: connection.rawValue))
        case .milliseconds(let number), .value(let number): .integer(number)
        case .bytes(let number), .count(let number), .offset(let number): .integer(Int64(number))
        case .incarnation(let incarnation): .integer(Int64(clamping: incarnation.rawValue))
        case .epoch(let epoch): .integer(Int64(clamping: epoch.rawValue))
        case .format(let format): .integer(Int64(format.rawValue))
        case .reason(let text), .hook(let text), .file(let text), .znode(let text),
            .setting(let text),
            .address(let text), .account(let text), .channel(let text), .actor(let text),
            .action(let text), .result(let text):
            .text(text)
        }
    }
}
