public import Base

/// A request to a node's admin port.
public enum AdminRequest: Hashable, Sendable {
    /// Whether the process still runs its loop.
    case health
    /// Whether the node serves clients.
    case readiness
    case metrics
    case monitor(MonitorRequest)
    case app(AppRequest)
    case status
    case nodes
    /// The replicas on this node. With `digests`, the node reads the whole state of each.
    case groups(digests: Bool)
    case shards
    case chat(ChatID)
    case user(UserReference)
    /// A znode; linearizable.
    case znode(ZnodeRequest)
    /// The sessions of the coordination service; linearizable.
    case sessions
    /// The ring that the node last read; with `runs`, also the owner of every arc.
    case ring(runs: Bool)
    case ringOwner(UserReference)
    /// The assigned and the actual voters and leaders of all groups, as far as the node knows them.
    case placement
    /// The format in force, and what each node supports.
    case upgrade
    /// Write the newest format that all nodes support.
    case finishUpgrade
    /// The limits that all groups follow.
    case settings
    case changeSetting(SettingsStatus.Setting)
    /// The history on this node's disk.
    case storage
    /// Begins a scrub of all files of this node now.
    case scrub
    /// Orders all message groups to take deleted texts out of their runs now.
    case purge
    case backup(BackupRequest)
    case userDevices(UserReference)
    case changeUser(UserReference, AccountChange)
    case importUser(UserImport)
    case issueToken(TokenRequest)
    /// Transfers leadership or changes the configuration. Only the group's leader can do this.
    case changeGroup(ReplicaGroupID, GroupChange)

    public enum UserReference: Hashable, Sendable {
        case id(UserID)
        case name(String)
    }

    public enum Method: String, Hashable, Sendable {
        case get = "GET"
        case post = "POST"
    }

    public enum Refusal: Error, Hashable, Sendable {
        /// 404.
        case unknownPath
        /// 405.
        case otherMethod(Method)
        /// 400.
        case malformed(AdminFailure)
    }

    /// Whether the request needs no admin token. Probes have none, and learn only yes or no.
    public var isOpen: Bool {
        switch self {
        case .app: false
        case .health, .readiness: true
        case .backup: false
        case .metrics, .status, .nodes, .groups, .shards, .chat, .user, .znode, .sessions,
            .ring, .ringOwner, .placement, .importUser, .issueToken, .changeGroup, .upgrade,
            .finishUpgrade, .settings, .changeSetting, .userDevices, .changeUser, .monitor,
            .storage, .scrub, .purge:
            false
        }
    }

    public var method: Method {
        switch self {
        case .backup: .post
        case .app(let request): request.body == nil ? .get : .post
        case .importUser, .issueToken, .changeGroup, .finishUpgrade, .changeSetting, .changeUser,
            .scrub, .purge:
            .post
        case .health, .readiness, .metrics, .status, .nodes, .groups, .shards, .chat, .user,
            .znode, .sessions, .ring, .ringOwner, .placement, .upgrade, .settings, .userDevices,
            .monitor, .storage:
            .get
        }
    }

    /// The path and query of the HTTP request.
    public var target: String {
        switch self {
        case .health: "/healthz"
        case .readiness: "/readyz"
        case .metrics: "/metrics"
        case .monitor(let request): request.target
        case .app(let request): request.target
        case .status: "/admin/v1/status"
        case .nodes: "/admin/v1/nodes"
        case .groups(let digests): "/admin/v1/groups" + (digests ? "?digests=true" : "")
        case .shards: "/admin/v1/shards"
        case .chat(let chat): "/admin/v1/chats/\(chat.digits)"
        case .user(.id(let user)): "/admin/v1/users/\(user.digits)"
        case .user(.name(let name)): "/admin/v1/users?name=\(PercentText.encode(name))"
        case .znode(let question): "/admin/v1/znodes?\(question.query)"
        case .sessions: "/admin/v1/sessions"
        case .ring(let runs): "/admin/v1/ring" + (runs ? "?arcs=1" : "")
        case .ringOwner(.id(let user)): "/admin/v1/ring/owner?user=\(user.digits)"
        case .ringOwner(.name(let name)):
            "/admin/v1/ring/owner?name=\(PercentText.encode(name))"
        case .placement: "/admin/v1/placement"
        case .upgrade, .finishUpgrade: "/admin/v1/upgrade"
        case .settings, .changeSetting: "/admin/v1/settings"
        case .storage: "/admin/v1/storage"
        case .scrub: "/admin/v1/storage/scrub"
        case .purge: "/admin/v1/storage/purge"
        case .backup: "/admin/v1/backup"
        case .userDevices(let user): "/admin/v1/users/\(user.text)/devices"
        case .changeUser(let user, _): "/admin/v1/users/\(user.text)/change"
        case .importUser: "/admin/v1/users"
        case .issueToken: "/admin/v1/tokens"
        case .changeGroup(let group, _): "/admin/v1/groups/\(group.digits)/change"
        }
    }

    /// The body of the HTTP request; empty for GET.
    public var body: Bytes {
        switch self {
        case .backup(let request): request.encoded()
        case .app(let request): request.body ?? Bytes()
        case .importUser(let account): account.encoded()
        case .issueToken(let request): request.encoded()
        case .changeGroup(_, let change): change.encoded()
        case .changeSetting(let setting): setting.encoded()
        case .changeUser(_, let change): change.encoded()
        case .health, .readiness, .metrics, .status, .nodes, .groups, .shards, .chat, .user,
            .znode, .sessions, .ring, .ringOwner, .placement, .upgrade, .finishUpgrade, .settings,
            .userDevices, .monitor, .storage, .scrub, .purge:
            Bytes()
        }
    }

    /// Decodes a received request.
    ///
    /// - Parameter target: path and query, still percent-encoded.
    public init(method: String, target: String, body: Bytes) throws(Refusal) {
        let parts = target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        let query = parts.count == 2 ? String(parts[1]) : ""
        let request = try Self.read(
            path: String(parts[0]), query: query, isPost: method == Method.post.rawValue, body)
        guard request.method.rawValue == method else { throw .otherMethod(request.method) }
        self = request
    }

    private static func read(
        path: String, query: String, isPost: Bool, _ body: Bytes
    ) throws(Refusal) -> AdminRequest {
        switch path {
        case "/healthz": return .health
        case "/readyz": return .readiness
        case "/metrics": return .metrics
        case "/admin/v1/status": return .status
        case "/admin/v1/nodes": return .nodes
        case "/admin/v1/groups": return .groups(digests: query == "digests=true")
        case "/admin/v1/shards": return .shards
        case "/admin/v1/sessions": return .sessions
        case "/admin/v1/ring": return .ring(runs: query == "arcs=1")
        case "/admin/v1/ring/owner": return .ringOwner(try user(in: query))
        case "/admin/v1/placement": return .placement
        case "/admin/v1/upgrade": return isPost ? .finishUpgrade : .upgrade
        case "/admin/v1/settings":
            return isPost ? .changeSetting(try shape(of: body)) : .settings
        case "/admin/v1/storage": return .storage
        case "/admin/v1/storage/scrub": return .scrub
        case "/admin/v1/storage/purge": return .purge
        case "/admin/v1/backup": return .backup(try shape(of: body))
        case "/admin/v1/znodes": return .znode(try question(query))
        case "/admin/v1/tokens": return .issueToken(try shape(of: body))
        case "/admin/v1/users" where isPost: return .importUser(try shape(of: body))
        case "/admin/v1/users":
            return .user(.name(try name(in: query)))
        default:
            if let request = try readMonitor(path, query: query) { return .monitor(request) }
            if let request = try AppRequest.read(path, query: query, body: isPost ? body : nil) {
                return .app(request)
            }
            return try readIdentified(path, body)
        }
    }

    private static func readMonitor(
        _ path: String, query: String
    ) throws(Refusal) -> MonitorRequest? {
        do throws(AdminFailure) {
            return try MonitorRequest.read(path: path, query: query)
        } catch {
            throw .malformed(error)
        }
    }

    private static func readIdentified(
        _ path: String, _ body: Bytes
    ) throws(Refusal) -> AdminRequest {
        if let rest = path.dropping(prefix: "/admin/v1/groups/"), rest.hasSuffix("/change") {
            guard let group = ReplicaGroupID(digits: String(rest.dropLast(7))) else {
                throw .malformed(.invalidField("group", expected: "decimal digits"))
            }
            return .changeGroup(group, try shape(of: body))
        }
        if let digits = path.dropping(prefix: "/admin/v1/chats/") {
            guard let chat = ChatID(digits: digits) else {
                throw .malformed(.invalidField("chat", expected: "decimal digits"))
            }
            return .chat(chat)
        }
        if let text = path.dropping(prefix: "/admin/v1/users/") {
            if text.hasSuffix("/devices") {
                return .userDevices(try user(String(text.dropLast(8))))
            }
            if text.hasSuffix("/change") {
                return .changeUser(try user(String(text.dropLast(7))), try shape(of: body))
            }
            return .user(try user(text))
        }
        throw .unknownPath
    }

    /// An id or a name. Digits alone are an id, and `=` marks a name that looks like one.
    private static func user(_ text: String) throws(Refusal) -> UserReference {
        if let user = UserID(digits: text) { return .id(user) }
        guard let name = PercentText.decode(text.dropping(prefix: "=") ?? text) else {
            throw .malformed(.invalidField("user", expected: "an id or a name"))
        }
        return .name(name)
    }

    private static func user(in query: String) throws(Refusal) -> UserReference {
        if let text = query.dropping(prefix: "user=") { return try user(text) }
        return .name(try name(in: query))
    }

    private static func name(in query: String) throws(Refusal) -> String {
        guard let text = query.dropping(prefix: "name="), let name = PercentText.decode(text)
        else { throw .malformed(.invalidField("name", expected: "in the query")) }
        return name
    }

    private static func question(_ query: String) throws(Refusal) -> ZnodeRequest {
        do throws(AdminFailure) {
            return try ZnodeRequest(query: query)
        } catch {
            throw .malformed(error)
        }
    }

    private static func shape<Shape: AdminShape>(of body: Bytes) throws(Refusal) -> Shape {
        do throws(AdminFailure) {
            return try Shape.decode(body)
        } catch {
            throw .malformed(error)
        }
    }
}

extension AdminRequest.UserReference {
    /// In a path.
    fileprivate var text: String {
        switch self {
        case .id(let user): user.digits
        case .name(let name): (UserID(digits: name) == nil ? "" : "=") + PercentText.encode(name)
        }
    }
}

extension String {
    fileprivate func dropping(prefix: String) -> String? {
        hasPrefix(prefix) ? String(dropFirst(prefix.count)) : nil
    }
}
