import Base
import HTTPWire
import Settings

// The files of the web client.
extension GatewayInstance {
    public mutating func serve(_ files: [StaticPage]) {
        for file in files { pages[file.path] = file }
    }

    mutating func response(for page: StaticPage, to request: HTTPRequest) -> HTTPResponse {
        askForNames()
        var headers: HTTPHeaders = [
            "Content-Type": page.contentType, "Content-Security-Policy": contentSecurityPolicy,
            "X-Content-Type-Options": "nosniff", "Referrer-Policy": "no-referrer",
            "Cache-Control": "no-cache", "ETag": page.entityTag, "Vary": "Accept-Encoding",
            // The files are public, and pages of other sites import the client library.
            "Access-Control-Allow-Origin": "*",
        ]
        if HTTPConditions(request.headers).hasCopy(of: page.entityTag) {
            return HTTPResponse(status: 304, headers: headers)
        }
        guard request.headers.list("Accept-Encoding", contains: "gzip") else {
            return HTTPResponse(status: 200, headers: headers, body: page.body)
        }
        headers.append("Content-Encoding", "gzip")
        return HTTPResponse(status: 200, headers: headers, body: page.compressedBody)
    }

    /// Tells the operator, with the first page that is served, which nodes pages cannot move to.
    private mutating func askForNames() {
        guard !hasAskedForNames else { return }
        hasAskedForNames = true
        guard Set(urls.values).count > 1 else { return }
        for (node, url) in urls where Self.hasIPv6Address(url) {
            directives.append(.observe(.nodeNeedsName(node, url: url)))
        }
    }

    /// Source: CSP Level 3 §2.3.1 — no source can name an IPv6 address. Only a
    /// wildcard would match it, and let injected code send data to any host.
    private static func hasIPv6Address(_ url: String) -> Bool {
        url.hasPrefix("http://[") || url.hasPrefix("https://[")
    }

    /// Allows scripts, styles and connections of this cluster only, so that injected code neither
    /// runs nor sends data elsewhere. The token endpoints of providers are the one exception.
    private var contentSecurityPolicy: String {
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
}
