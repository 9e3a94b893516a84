public import Base

/// A response, as a server encodes it and a client decodes it.
public struct HTTPResponse: Hashable, Sendable {
    /// 100 ... 599.
    public let status: Int
    public var headers: HTTPHeaders
    /// The body without its transfer coding.
    public var body: Bytes

    public init(status: Int, headers: HTTPHeaders = [:], body: Bytes = Bytes()) {
        self.status = status
        self.headers = headers
        self.body = body
    }

    /// The interim response to a client that sent `Expect: 100-continue` (RFC 9110 §10.1.1).
    public static let goOn: Bytes = "HTTP/1.1 100 Continue\r\n\r\n"

    /// Whether the server accepts further requests on this connection.
    public var keepAlive: Bool { !headers.list("Connection", contains: "close") }

    /// Appends the encoded response, including the body's length.
    public func encode(into writer: inout ByteWriter) {
        encodeHead(into: &writer)
        if mayHaveBody { writer.writeRaw(body) }
    }

    /// Appends everything except the body: for a response to HEAD, or to send the body from its own
    /// buffer.
    ///
    /// - Parameter bodyBytes: the length of a body that is sent in pieces.
    public func encodeHead(bodyBytes: Int? = nil, into writer: inout ByteWriter) {
        invariant(status >= 100 && status <= 599, "status \(status)")
        writer.writeRaw(Bytes("HTTP/1.1 \(status) \(Self.reason(for: status))\r\n"))
        headers.encode(into: &writer)
        if mayHaveBody {
            HTTPHeaders.encode("Content-Length", String(bodyBytes ?? body.count), into: &writer)
        }
        writer.writeRaw("\r\n")
    }

    /// The encoded response.
    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 256 + body.count)
        encode(into: &writer)
        return writer.take()
    }

    /// The encoded response to a request with `method`. HEAD gets no body.
    public func encoded(answering method: HTTPMethod) -> Bytes {
        guard method == .head else { return encoded() }
        var writer = ByteWriter(reserving: 256)
        encodeHead(into: &writer)
        return writer.take()
    }

    // Source: RFC 9110 §6.4.1 — interim responses, 204 and 304 have no content.
    var mayHaveBody: Bool { status >= 200 && status != 204 && status != 304 }

    /// The reason phrase of a status (RFC 9110 §15). It is only for people.
    static func reason(for status: Int) -> String {
        switch status {
        case 100: "Continue"
        case 101: "Switching Protocols"
        case 200: "OK"
        case 201: "Created"
        case 202: "Accepted"
        case 204: "No Content"
        case 206: "Partial Content"
        case 304: "Not Modified"
        case 400: "Bad Request"
        case 401: "Unauthorized"
        case 403: "Forbidden"
        case 404: "Not Found"
        case 405: "Method Not Allowed"
        case 408: "Request Timeout"
        case 409: "Conflict"
        case 413: "Content Too Large"
        case 414: "URI Too Long"
        case 416: "Range Not Satisfiable"
        case 417: "Expectation Failed"
        case 421: "Misdirected Request"
        case 426: "Upgrade Required"
        case 429: "Too Many Requests"
        case 431: "Request Header Fields Too Large"
        case 500: "Internal Server Error"
        case 501: "Not Implemented"
        case 502: "Bad Gateway"
        case 503: "Service Unavailable"
        case 504: "Gateway Timeout"
        case 505: "HTTP Version Not Supported"
        default: "Status"
        }
    }
}
