public import Base

/// A request, as a server decodes it and a client encodes it.
public struct HTTPRequest: Hashable, Sendable {
    public let method: HTTPMethod
    public let target: HTTPTarget
    /// All fields as received, including those that frame the message.
    public var headers: HTTPHeaders
    /// The body without its transfer coding.
    public var body: Bytes
    /// Whether the client expects to send further requests on this connection.
    public let keepAlive: Bool
    /// In HTTP/1.0 a connection stays open only if the response says so (RFC 9112 §9.3).
    public internal(set) var isVersion10 = false

    /// A client's HTTP/1.1 request to `host` (`name:port`) that keeps the connection open.
    public init(
        method: HTTPMethod, target: HTTPTarget, host: String, headers: HTTPHeaders = [:],
        body: Bytes = Bytes()
    ) {
        self.method = method
        self.target = target
        self.headers = headers
        self.headers.replace("Host", with: host)
        self.body = body
        keepAlive = !headers.list("Connection", contains: "close")
    }

    init(method: HTTPMethod, target: HTTPTarget, headers: HTTPHeaders, keepAlive: Bool) {
        self.method = method
        self.target = target
        self.headers = headers
        self.keepAlive = keepAlive
        body = Bytes()
    }

    public var path: String { target.path }

    /// The token of `Authorization: Bearer` (RFC 6750 §2.1); nil without exactly one such field.
    public var bearerToken: String? {
        guard let value = headers.onlyValue(of: "Authorization") else { return nil }
        let (bytes, scheme) = (Bytes(value), "Bearer ")
        let start = scheme.utf8.count
        guard bytes.count > start,
            HTTPGrammar.areEqualIgnoringCase(bytes.slice(0..<start).text ?? "", scheme)
        else { return nil }
        let token = bytes.suffix(from: start)
        return token.withUnsafeBytes { $0.contains(UInt8(ascii: " ")) } ? nil : token.text
    }

    /// Appends the encoded request. It states the body's length if there is a body, or if requests
    /// with this method usually have one.
    public func encode(into writer: inout ByteWriter) {
        writer.writeRaw(Bytes("\(method.rawValue) \(target.text) HTTP/1.1\r\n"))
        headers.encode(into: &writer)
        switch method {
        case .post, .put, .patch:
            HTTPHeaders.encode("Content-Length", String(body.count), into: &writer)
        case .get, .head, .delete, .options:
            guard !body.isEmpty else { break }
            HTTPHeaders.encode("Content-Length", String(body.count), into: &writer)
        }
        writer.writeRaw("\r\n")
        writer.writeRaw(body)
    }

    /// The encoded request.
    public func encoded() -> Bytes {
        var writer = ByteWriter(reserving: 512 + body.count)
        encode(into: &writer)
        return writer.take()
    }
}
