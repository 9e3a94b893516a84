import Base
import HTTPWire

// The files of the web client.
extension GatewayInstance {
    public mutating func serve(_ files: [StaticPage]) {
        for file in files { pages[file.path] = file }
    }

    func response(for page: StaticPage, to request: HTTPRequest) -> HTTPResponse {
        var headers: HTTPHeaders = [
            "Content-Type": page.contentType, "Content-Security-Policy": contentSecurityPolicy,
            "X-Content-Type-Options": "nosniff", "Referrer-Policy": "no-referrer",
            "Cache-Control": "no-cache", "ETag": page.entityTag, "Vary": "Accept-Encoding",
            // The files are public, and pages of other sites import the client library.
            "Access-Control-Allow-Origin": "*",
        ]
        if request.headers.list("If-None-Match", contains: page.entityTag) {
            return HTTPResponse(status: 304, headers: headers)
        }
        guard request.headers.list("Accept-Encoding", contains: "gzip") else {
            return HTTPResponse(status: 200, headers: headers, body: page.body)
        }
        headers.append("Content-Encoding", "gzip")
        return HTTPResponse(status: 200, headers: headers, body: page.compressedBody)
    }

    /// Allows scripts, styles and connections of this cluster only, so that injected code neither
    /// runs nor sends data elsewhere.
    private var contentSecurityPolicy: String {
        let nodes = urls.values.filter { $0.hasPrefix("http") }.map { url in
            // Without the final slash, a source with a path would match that one path only.
            let folder = url.hasSuffix("/") ? url : url + "/"
            return "\(folder) ws\(folder.dropFirst(4))"
        }
        return """
            default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob:; \
            media-src 'self' blob:; worker-src 'self'; manifest-src 'self'; \
            connect-src 'self' \(nodes.joined(separator: " ")); base-uri 'none'; \
            form-action 'none'; frame-ancestors 'none'
            """
    }
}
