public import Base

/// One operation of the admin port: its method and path, what it takes, and what it answers.
///
/// `AdminRoutes` declares each one. Tools make requests from it, and nodes read requests with it.
public struct AdminRoute<Input: AdminInput, Answer>: Sendable {
    public let path: AdminPath

    init(
        _ method: AdminRequest.Method, _ pattern: String, for access: AdminPath.Access = .operators
    ) {
        path = AdminPath(method: method, pattern: pattern, access: access)
    }

    /// Reads a request without a body. Nil if it has another path.
    public func input(in target: String) throws(AdminFailure) -> Input? {
        guard let parts = path.parts(of: target, body: Bytes()) else { return nil }
        return try Input(parts: parts)
    }

    /// Makes a request to this route.
    public func callAsFunction(_ input: Input) -> AdminCall<Answer> {
        AdminCall(request: path.request(input.parts))
    }

    public func callAsFunction() -> AdminCall<Answer> where Input == NoInput { self(NoInput()) }

    public func callAsFunction() -> AdminCall<Answer> where Input == ReadinessQuery {
        self(ReadinessQuery(wholeReplicas: false))
    }

    public func callAsFunction<Subject, Body>(_ subject: Subject, _ body: Body) -> AdminCall<Answer>
    where Input == ChangeOf<Subject, Body> {
        self(ChangeOf(subject: subject, body: body))
    }
}

/// A request whose successful response has an `Answer` as its body.
public struct AdminCall<Answer>: Hashable, Sendable {
    public let request: AdminRequest

    public init(request: AdminRequest) { self.request = request }
}

/// A request to a node's admin port, as HTTP carries it.
public struct AdminRequest: Hashable, Sendable {
    public enum Method: String, Hashable, Sendable {
        case get = "GET"
        case post = "POST"
    }

    public let method: Method
    /// The path and the query, percent-encoded.
    public let target: String
    /// Empty for GET.
    public let body: Bytes
    public let access: AdminPath.Access
}

/// Where a route is, and who may use it.
public struct AdminPath: Hashable, Sendable {
    public enum Access: Hashable, Sendable {
        /// No token is needed. This is for health probes, which learn only yes or no.
        case anybody
        /// The admin token, or a `PageToken`: the read-only token of the operator's web page.
        case pages
        /// The admin token, or a `PageToken` that may also read users' reports of abuse.
        case pagesWithReports
        /// Only the admin token.
        case operators
    }

    public let method: AdminRequest.Method
    /// A `*` stands for one segment: the subject of the request.
    public let pattern: String
    public let access: Access

    func request(_ parts: AdminParts) -> AdminRequest {
        let path = Self.segments(of: pattern).map { $0 == "*" ? parts.subject : String($0) }
        let query = parts.query.isEmpty ? "" : "?" + parts.query
        return AdminRequest(
            method: method, target: path.joined(separator: "/") + query, body: parts.body,
            access: access)
    }

    /// Takes a received request apart. Nil if it has another path.
    public func parts(of target: String, body: Bytes) -> AdminParts? {
        // Each request is matched against all routes, and splitting strings is slow. So compare the
        // prefix first.
        guard target.utf8.starts(with: pattern.utf8.prefix { $0 != UInt8(ascii: "*") }) else {
            return nil
        }
        let halves = target.split(separator: "?", maxSplits: 1, omittingEmptySubsequences: false)
        let (given, wanted) = (Self.segments(of: String(halves[0])), Self.segments(of: pattern))
        guard given.count == wanted.count else { return nil }
        var parts = AdminParts(query: halves.count == 2 ? String(halves[1]) : "", body: body)
        for (segment, expected) in zip(given, wanted) {
            if expected == "*" {
                parts.subject = String(segment)
            } else if segment != expected {
                return nil
            }
        }
        return parts
    }

    private static func segments(of path: String) -> [Substring] {
        path.split(separator: "/", omittingEmptySubsequences: false)
    }
}

/// What differs between two requests of one route. Texts are percent-encoded.
public struct AdminParts: Hashable, Sendable {
    /// The segment of the path that takes the place of the pattern's `*`, such as a chat's id.
    var subject = ""
    var query = ""
    var body = Bytes()
}

/// What a route takes, from the path, the query or the body.
public protocol AdminInput: Hashable, Sendable {
    var parts: AdminParts { get }
    init(parts: AdminParts) throws(AdminFailure)
}
