import AdminWire
import Base
import ChatWire
import FaultTesting

/// An HTTP request of a `Caller`.
struct Request {
    let route: APIRoute
    private let body: Bytes
    private var token: Bytes?
    private(set) var isAdmin = false

    init(_ route: APIRoute, body: Bytes = Bytes()) {
        self.route = route
        self.body = body
    }

    init(_ method: String, _ target: String, _ body: JSONValue? = nil) {
        self.init(APIRoute(method, Bytes(target)), body: body?.encoded() ?? Bytes())
    }

    /// - Parameter name: of the account, for a registration or a log-in.
    init(_ request: ChatRequest, name: String = "") {
        self.init(request.route, body: request.body(name: name, password: Person.password))
    }

    init<Answer>(_ call: AdminCall<Answer>) {
        let request = call.request
        self.init(APIRoute(request.method.rawValue, Bytes(request.target)), body: request.body)
        (token, isAdmin) = (Bytes(ClusterBlueprint.adminToken), true)
    }

    static let friends = Request(APIRoute("GET", "/v1/friends"))
    static let blocks = Request(APIRoute("GET", "/v1/blocks"))

    /// Asks for a friendship, or accepts it.
    static func befriend(_ user: UserID) -> Request {
        Request(APIRoute("POST", "/v1/friends"), body: FriendRequest(user: user).encoded())
    }

    static func unfriend(_ user: UserID) -> Request {
        Request(APIRoute("DELETE", Bytes("/v1/friends/\(user.rawValue)")))
    }

    static func openChat(with user: UserID) -> Request {
        Request(.create(.direct(with: user), change: 0))
    }

    static func createGroup(with members: [UserID]) -> Request {
        Request(.create(.group(GroupRequest(title: "group", members: members.sorted())), change: 0))
    }

    func with(_ token: Bytes) -> Request {
        var request = self
        request.token = token
        return request
    }

    func encoded() -> Bytes {
        DirectCall.request(route.method, route.target.text ?? "", token: token?.text, body: body)
    }
}
