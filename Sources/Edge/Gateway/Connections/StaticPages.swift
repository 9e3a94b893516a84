import Base
import ChatWire
import ClientOperations
import HTTPWire
import Settings

/// The files that the client port serves: the web client and the manual.
struct StaticPages: Sendable {
    private var pages = SortedMap<String, StaticPage>()
    private var hasCheckedURLs = false

    subscript(path: String) -> StaticPage? { pages[path] }

    mutating func add(_ files: [StaticPage]) {
        for file in files { pages[file.path] = file }
    }

    /// Whether the request is for the manual. A fenced node, which refuses clients, still serves
    /// the manual, because its operator needs it then. It refuses the web client, which could not
    /// connect.
    func isForManual(_ request: HTTPRequest) -> Bool {
        (request.method == .get || request.method == .head) && pages[request.path] != nil
            && (request.path.hasPrefix("/docs") || request.path == "/icon.svg")
    }

    /// The error for a method and a path that no operation has. It names the pages that list them.
    func unknownCall(_ call: String) -> ErrorReport {
        let guides = ["/docs", "/openapi.json"].filter { pages[$0] != nil }
        guard !guides.isEmpty else { return .unknownOperation(call) }
        return .unknownOperation("\(call); for all calls, see \(guides.joined(separator: " or "))")
    }

    mutating func response(
        for page: StaticPage, to request: HTTPRequest, origins: PageOrigins,
        issuers: [IssuerSettings], into directives: inout [GatewayDirective]
    ) -> HTTPResponse {
        warnOfIPv6URLs(of: origins.urls, into: &directives)
        let policy = origins.contentSecurityPolicy(with: issuers)
        var headers: HTTPHeaders = [
            "Content-Type": page.contentType, "Content-Security-Policy": policy,
            "X-Content-Type-Options": "nosniff", "Referrer-Policy": "no-referrer",
            "Cache-Control": "no-cache", "ETag": page.entityTag, "Vary": "Accept-Encoding",
            // The files are public, and pages of other sites import the client library.
            "Access-Control-Allow-Origin": "*",
        ]
        if HTTPConditions(request.headers).hasCopy(of: page.entityTag) {
            return HTTPResponse(status: 304, headers: headers)
        }
        guard let compressed = page.compressedBody,
            request.headers.list("Accept-Encoding", contains: "gzip")
        else {
            return HTTPResponse(status: 200, headers: headers, body: page.body)
        }
        headers.append("Content-Encoding", "gzip")
        return HTTPResponse(status: 200, headers: headers, body: compressed)
    }

    /// Warns once, when the first page is served, of nodes whose URL has an IPv6 address. A content
    /// security policy cannot list such a URL, so the web client cannot connect there.
    private mutating func warnOfIPv6URLs(
        of urls: SortedMap<NodeID, String>, into directives: inout [GatewayDirective]
    ) {
        guard !hasCheckedURLs else { return }
        hasCheckedURLs = true
        // With a single URL, the web client never connects anywhere else.
        guard Set(urls.values).count > 1 else { return }
        for (node, url) in urls where PageOrigins.hasIPv6Address(url) {
            directives.append(.observe(.nodeNeedsName(node, url: url)))
        }
    }
}
