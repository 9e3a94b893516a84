import AdminWire
import Base
import ChatTypes

/// A change that an operator asked for with the admin token, and how it ended.
public struct AuditedChange: Hashable, Sendable {
    public enum Request: Hashable, Sendable {
        /// A change of a replica group's voters or leader, or its recovery. `action` says which, in
        /// the words of `clusterctl` and the admin port.
        case group(ReplicaGroupID, action: String, NodeID)
        case split(ReplicaGroupID)
        /// The cancellation of a move of the group's replicas.
        case cancel(ReplicaGroupID)
        /// A change of the node list. `action` is its name in `clusterctl`.
        case node(NodeID, action: String)
        /// A node that is added at this peer address.
        case newNode(at: String)
        case userImport(name: String)
        /// A change of the server keys of a bot. `action` is its name in `clusterctl`.
        case key(name: String, action: String)
        /// A token for the account with this name. Once the account is found, `tokenOfUser` is
        /// used.
        case token(name: String)
        case tokenOfUser(UserID)
        case export(UserID)
        /// The invalidation of all tokens.
        case voidTokens
        case pushTest(UserID)
        case mailTest
        /// A change of an account. `action` is its name in `clusterctl`.
        case account(UserID, action: String)
        case backup
        case bucket(action: String)
        case purge
        /// The operator confirms that the message groups' log time is right although it has jumped
        /// ahead. After such a jump, purges keep expired messages until this confirmation.
        case acceptTime
        /// A message that is deleted again, because a restore has brought it back.
        case deletion(ChatID, SequenceNumber)
        case chatDeletion(ChatID)
        /// The closing of a user's abuse report.
        case reportClosing(ReportID)
        /// The format that the cluster should write.
        case upgrade(ClusterFormat)
        /// A change of a limit that the cluster stores, by the name that `clusterctl set` takes.
        case setting(String, Int64)
    }

    public enum Result: Hashable, Sendable {
        case done
        case unchanged
        /// The change is still running, but the operator has been answered.
        case begun
        case failed(String)
    }

    public let request: Request
    public let result: Result

    public init(_ request: Request, _ result: Result) {
        self.request = request
        self.result = result
    }
}

extension AuditedChange {
    public init(_ change: GroupChange, of group: ReplicaGroupID, _ result: Result) {
        self.init(.group(group, action: change.action.rawValue, change.node), result)
    }

    public init(_ change: GroupChange, of group: ReplicaGroupID, outcome: GroupChanged.Outcome) {
        switch outcome {
        case .done: self.init(change, of: group, .done)
        case .unchanged: self.init(change, of: group, .unchanged)
        case .begun: self.init(change, of: group, .begun)
        }
    }
}

extension AuditedChange: Loggable {
    /// The request in the words of the log and of the audit log.
    var subject: (event: String, what: String, fields: [LogField]) {
        let subject: (String, String, [LogField]) =
            switch request {
            case .group(let group, let action, let node):
                (
                    "audit.requested_group_change", "\(action) \(node) in \(group)",
                    [.group(group), .peer(node), .action(String(action.prefix { $0 != " " }))]
                )
            case .split(let group): ("audit.requested_split", "split \(group)", [.group(group)])
            case .cancel(let group):
                ("audit.requested_cancellation", "cancel the move of \(group)", [.group(group)])
            case .node(let node, let action):
                (
                    "audit.requested_node_change", "\(action) \(node)",
                    [.peer(node), .action(action)]
                )
            case .newNode(let address): ("audit.requested_new_node", "add a node at \(address)", [])
            case .key(let name, let action):
                (
                    "audit.requested_key_change", "key \(action) \(LogLine.foreign(name))",
                    [.account(LogLine.foreign(name)), .action(action)]
                )
            case .userImport(let name):
                ("audit.requested_user_import", "import user \(LogLine.foreign(name))", [])
            case .token(let name):
                ("audit.requested_token", "issue token for \(LogLine.foreign(name))", [])
            case .tokenOfUser(let user):
                ("audit.requested_token", "issue token for \(user)", [.user(user)])
            case .export(let user): ("audit.requested_export", "export \(user)", [.user(user)])
            case .voidTokens: ("audit.requested_token_voiding", "void all tokens", [])
            case .pushTest(let user):
                ("audit.requested_push_test", "send a test notification to \(user)", [.user(user)])
            case .mailTest: ("audit.requested_mail_test", "send a test mail", [])
            case .account(let user, let action):
                (
                    "audit.requested_account_change", "\(action) \(user)",
                    [.user(user), .action(action)]
                )
            case .backup: ("audit.requested_backup", "make a backup", [])
            case .bucket(let action):
                (
                    "audit.requested_bucket_change", "bucket \(LogLine.foreign(action))",
                    [.action(String(action.prefix { $0 != " " }))]
                )
            case .purge: ("audit.requested_purge", "purge deleted texts", [])
            case .acceptTime: ("audit.requested_purge", "accept the time for purges", [])
            case .deletion(let chat, let seq):
                ("audit.requested_deletion", "delete \(chat):\(seq.digits)", [])
            case .chatDeletion(let chat): ("audit.requested_deletion", "delete chat \(chat)", [])
            case .reportClosing(let report):
                ("audit.requested_report_closing", "close report \(report.digits)", [])
            case .upgrade(let format):
                (
                    "audit.requested_upgrade", "finish the upgrade to format \(format.digits)",
                    [.format(format)]
                )
            case .setting(let key, let value):
                (
                    "audit.requested_setting", "set \(LogLine.foreign(key)) to \(value)",
                    [.setting(LogLine.foreign(key)), .value(value)]
                )
            }
        return subject
    }

    public var logLine: LogLine {
        let (event, what, subjects) = subject
        let reason: [LogField] = if case .failed(let text) = result { [.reason(text)] } else { [] }
        return LogLine(
            .info, event, "audit: admin token: \(what): \(result)",
            [.actor("admin_token")] + subjects + [.result(result.name)] + reason)
    }
}

extension AuditedChange.Result: CustomStringConvertible {
    fileprivate var name: String {
        switch self {
        case .done: "done"
        case .unchanged: "unchanged"
        case .begun: "begun"
        case .failed: "failed"
        }
    }

    public var description: String {
        if case .failed(let reason) = self { "failed: \(reason)" } else { name }
    }
}
