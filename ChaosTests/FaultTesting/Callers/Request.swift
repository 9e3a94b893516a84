public import AdminWire
public import Base
public import ChatWire

/// An HTTP request of a `Caller`.
public struct Request: Sendable, CustomStringConvertible {
    public let route: APIRoute
    public let body: Bytes
    public private(set) var token: Bytes?
    /// The header `Idempotency-Key`, which is the same in all attempts.
    public private(set) var idempotencyKey: String?
    /// Whether the request goes to the admin port. The world then adds the admin token.
    public private(set) var isAdmin = false

    public init(_ route: APIRoute, body: Bytes = Bytes()) {
        self.route = route
        self.body = body
    }

    public init(_ method: String, _ target: String, _ body: JSONValue? = nil) {
        self.init(APIRoute(method, Bytes(target)), body: body?.encoded() ?? Bytes())
    }

    /// - Parameter name: the account's name, for a registration or a log-in.
    public init(_ request: ChatRequest, name: String = "") {
        self.init(request.route, body: request.body(name: name, password: Person.password))
    }

    public init<Answer>(_ call: AdminCall<Answer>) {
        let request = call.request
        self.init(APIRoute(request.method.rawValue, Bytes(request.target)), body: request.body)
        isAdmin = true
    }

    public var description: String { "\(route.method) \(route.target.text ?? "")" }

    public static let friends = Request(APIRoute("GET", "/v1/friends"))
    public static let blocks = Request(APIRoute("GET", "/v1/blocks"))

    /// Asks for a friendship, or accepts it.
    public static func befriend(_ user: UserID) -> Request {
        Request(APIRoute("POST", "/v1/friends"), body: FriendRequest(user: user).encoded())
    }

    public static func unfriend(_ user: UserID) -> Request {
        Request(APIRoute("DELETE", Bytes("/v1/friends/\(user.rawValue)")))
    }

    public static func openChat(with user: UserID) -> Request {
        Request(.create(.direct(with: user), change: 0))
    }

    /// - Parameter key: the `Idempotency-Key`. Without one, each attempt may create a group, and
    ///   the caller learns only of the last.
    public static func createGroup(with members: [UserID], key: String? = nil) -> Request {
        let group = GroupRequest(title: "group", members: members.sorted())
        var request = Request(.create(.group(group), change: 0))
        request.idempotencyKey = key
        return request
    }

    /// The same request for the admin port. Use it for an operator's call that has no `AdminCall`.
    public func toAdminPort() -> Request {
        var request = self
        request.isAdmin = true
        return request
    }

    public func with(_ token: Bytes) -> Request {
        var request = self
        request.token = token
        return request
    }
}
