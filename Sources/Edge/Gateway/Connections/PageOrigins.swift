import Base
import ChatWire
import HTTPWire
import Settings

/// The security rules for pages in browsers: which sites may call the API (CORS), where the
/// cluster's own pages may connect (CSP), and the `HttpOnly` cookie with the refresh token.
///
/// Browsers send cookies by themselves. So only `POST /v1/sessions/refresh` reads the cookie, which
/// has `SameSite=Strict`, and that request needs a content type that forms cannot send.
struct PageOrigins {
    enum Verdict {
        /// The request is served, and needs no CORS headers.
        case passes
        case refused
        /// The request passes, and its answer must let this origin read it.
        case shared(origin: String)
    }

    static let notAllowed = ErrorReport(.notAllowed, "the origin is not in gateway.originsAllowed")

    /// The address of each node for clients.
    let urls: SortedMap<NodeID, String>

    /// Until `originsAllowed` is set, no origin is refused. That is safe because browsers never add
    /// a bearer token to a request by themselves.
    func verdict(on request: HTTPRequest, allowing originsAllowed: [String]) -> Verdict {
        guard let origin = request.headers["Origin"] else { return .passes }
        if !originsAllowed.contains(origin) {
            guard isOwn(origin, host: request.headers["Host"]) else {
                return originsAllowed.isEmpty ? .passes : .refused
            }
            // If a page's own node is down, it downloads attachments from another node. That is a
            // cross-origin request, and needs the CORS headers.
            guard request.path.hasPrefix("/v1/attachments/") else { return .passes }
        }
        return .shared(origin: origin)
    }

    /// The answer to a browser that asks whether it may make a request.
    static func preflight(for origin: String) -> HTTPResponse {
        var headers: HTTPHeaders = [
            "Access-Control-Allow-Methods": "GET, HEAD, POST, PUT, PATCH, DELETE",
            "Access-Control-Allow-Headers":
                "Authorization, Content-Type, Idempotency-Key, Range, If-None-Match, If-Range",
            "Access-Control-Max-Age": "86400",
        ]
        allow(origin, in: &headers)
        return HTTPResponse(status: 204, headers: headers)
    }

    /// Lets the page read the answer.
    static func allow(_ origin: String, in headers: inout HTTPHeaders) {
        headers.append("Access-Control-Allow-Origin", origin)
        headers.append(
            "Access-Control-Expose-Headers",
            "Retry-After, Content-Range, ETag, \(IgnoredFields.header)")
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

    // MARK: - Where pages may connect

    /// Source: CSP Level 3 §2.3.1 — a content security policy cannot list an IPv6 address. Only a
    /// wildcard would match it, and that would let injected code send data to any host.
    static func hasIPv6Address(_ url: String) -> Bool {
        url.hasPrefix("http://[") || url.hasPrefix("https://[")
    }

    /// Allows scripts, styles and connections of this cluster only, so that injected code neither
    /// runs nor sends data elsewhere. The token endpoints of identity providers (`issuers`) are the
    /// one exception.
    func contentSecurityPolicy(with issuers: [IssuerSettings]) -> String {
        let nodes = urls.values.filter { $0.hasPrefix("http") && !Self.hasIPv6Address($0) }.map {
            url in
            // Without the final slash, a source with a path would match that one path only.
            let folder = url.hasSuffix("/") ? url : url + "/"
            return "\(folder) ws\(folder.dropFirst(4))"
        }
        let providers = issuers.compactMap { $0.web?.tokenEndpoint.prefix { $0 != "?" } }
        let sources = nodes + providers.map(String.init)
        return """
            default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; \
            media-src 'self' blob:; worker-src 'self'; manifest-src 'self'; \
            connect-src 'self' \(sources.joined(separator: " ")); base-uri 'none'; \
            form-action 'none'; frame-ancestors 'none'
            """
    }

    // MARK: - The cookie

    private static let cookieName = "rookery_refresh"

    func refreshCookie(with token: Bytes, lifetime: Duration, on node: NodeID) -> String {
        let url = urls[node] ?? ""
        let path = url.dropFirst(Self.origin(of: url).count)
        let prefix = path.hasSuffix("/") ? path.dropLast() : path
        let age = lifetime.nanoseconds / 1_000_000_000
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

    /// Whether a browser sends the request for another site. Any site's form can post a log-in,
    /// whose cookie would replace the user's. Browsers send `Origin` with each POST, so a request
    /// without that header does not come from a page.
    func isFromForeignPage(_ request: HTTPRequest) -> Bool {
        request.headers["Origin"] != nil && !isFromOwnPage(request)
    }

    /// The refresh token in the request's cookie; nil unless a page of this cluster has sent it.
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
