import Base
import ChatWire
import HTTPWire
import Settings

// Pages in browsers: which sites may use the API, and a refresh token that scripts cannot read.
extension GatewayInstance {
    enum OriginCheck {
        case passes
        case refused
        /// A browser asked whether it may make a request.
        case answered(HTTPResponse)
    }

    static let originNotAllowed = ErrorReport(
        .notAllowed, "the origin is not in gateway.originsAllowed")

    /// Until `originsAllowed` is set, every origin is served: browsers never send tokens on their
    /// own.
    mutating func checkOrigin(
        of request: HTTPRequest, on connection: ConnectionID
    ) -> OriginCheck {
        guard let origin = request.headers["Origin"] else { return .passes }
        if !settings.originsAllowed.contains(where: { $0 == origin }) {
            guard isOwn(origin, host: request.headers["Host"]) else {
                return settings.originsAllowed.isEmpty ? .passes : .refused
            }
            // A page whose node is down takes its files from another one.
            guard request.path.hasPrefix("/v1/attachments/") else { return .passes }
        }
        exchanges[connection]?.origin = origin
        guard request.method == .options else { return .passes }
        var headers: HTTPHeaders = [
            "Access-Control-Allow-Methods": "GET, HEAD, POST, PUT, PATCH, DELETE",
            "Access-Control-Allow-Headers":
                "Authorization, Content-Type, Idempotency-Key, Range, If-None-Match, If-Range",
            "Access-Control-Max-Age": "86400",
        ]
        Self.allow(origin, in: &headers)
        return .answered(HTTPResponse(status: 204, headers: headers))
    }

    /// Lets the page read the answer.
    static func allow(_ origin: String, in headers: inout HTTPHeaders) {
        headers.append("Access-Control-Allow-Origin", origin)
        headers.append("Access-Control-Expose-Headers", "Retry-After, Content-Range, ETag")
        headers.append("Vary", "Origin")
    }

    /// Whether the page comes from this cluster.
    private func isOwn(_ origin: String, host: String?) -> Bool {
        if let host, origin == "http://\(host)" || origin == "https://\(host)" { return true }
        return urls.values.contains { Self.origin(of: $0) == origin }
    }

    /// The URL without its path.
    private static func origin(of url: String) -> Substring {
        let parts = url.split(separator: "/", maxSplits: 3, omittingEmptySubsequences: false)
        guard parts.count > 2 else { return Substring(url) }
        return url[..<parts[2].endIndex]
    }

    // MARK: - The cookie

    private static let cookieName = "rookery_refresh"

    func refreshCookie(with token: Bytes) -> String {
        let url = urls[node] ?? ""
        let path = url.dropFirst(Self.origin(of: url).count)
        let prefix = path.hasSuffix("/") ? path.dropLast() : path
        let age = settings.refreshLifetime.nanoseconds / 1_000_000_000
        let value = String(decoding: token.array, as: UTF8.self)
        return "\(Self.cookieName)=\(value); Path=\(prefix)/v1/sessions; Max-Age=\(age); HttpOnly;"
            + " SameSite=Strict" + (url.hasPrefix("https:") ? "; Secure" : "")
    }

    /// Other sites cannot make a request that passes these checks.
    private func isFromOwnPage(_ request: HTTPRequest) -> Bool {
        guard let origin = request.headers["Origin"] else { return false }
        return isOwn(origin, host: request.headers["Host"])
            && request.headers["Content-Type"]?.lowercased().hasPrefix("application/json") == true
    }

    /// A form of any site can post a log-in, whose cookie would replace the user's. Browsers name
    /// the origin of each POST, so a request without one comes from another kind of program.
    func isFromForeignPage(_ request: HTTPRequest) -> Bool {
        request.headers["Origin"] != nil && !isFromOwnPage(request)
    }

    /// The refresh token of a page of this cluster.
    func refreshCookie(of request: HTTPRequest) -> Bytes? {
        guard isFromOwnPage(request) else { return nil }
        for header in request.headers.values(of: "Cookie") {
            for pair in header.split(separator: ";") {
                let parts = pair.drop { $0 == " " }.split(separator: "=", maxSplits: 1)
                if parts.count == 2, parts[0] == Self.cookieName { return Bytes(String(parts[1])) }
            }
        }
        return nil
    }
}
