/// One request for `HTTPTransfers`.
public struct HTTPTransfer: Sendable {
    /// The caller's name for a transfer.
    public struct ID: RawRepresentable, Hashable, Sendable {
        public let rawValue: UInt64

        public init(rawValue: UInt64) { self.rawValue = rawValue }
    }

    public enum Version: Sendable {
        /// HTTP/2 if an `https` server offers it, otherwise HTTP/1.1.
        case negotiated
        /// HTTP/2 also for an `http` URL, without negotiation ("prior knowledge", RFC 9113 §3.3).
        case http2
        /// HTTP/1.1. A running transfer has a connection to itself, so it never waits for a free
        /// HTTP/2 stream.
        case http1
    }

    public enum Method: String, Sendable {
        case get = "GET"
        case put = "PUT"
        case delete = "DELETE"
    }

    /// Where the body of a PUT comes from.
    public enum Source: Sendable {
        case bytes([UInt8])
        case file(String)
    }

    public struct Answer: Hashable, Sendable {
        public let status: Int
        /// The field `Retry-After` as it came.
        public let retryAfter: String?
        /// As much of the body as has arrived, up to `answerBytesMaximum`.
        public let body: [UInt8]
        /// Those of `wantedFields` that the answer has.
        public var fields: [String: String] = [:]

        public init(status: Int, retryAfter: String? = nil, body: [UInt8] = []) {
            self.status = status
            self.retryAfter = retryAfter
            self.body = body
        }
    }

    /// A transfer got no final status, or only part of a body that must be whole.
    public struct Failure: Error, Hashable, Sendable, CustomStringConvertible {
        /// The reason never quotes the URL, because URLs can contain tokens.
        public let reason: String
        public let isTimeout: Bool
        /// The cause is on this machine, so a retry would not help: a file could not be read or
        /// written, or the `PlainTextRule` has refused the address.
        public private(set) var isLocal = false

        public var description: String { reason }

        public init(reason: String, isTimeout: Bool = false) {
            self.reason = reason
            self.isTimeout = isTimeout
        }

        init(local reason: String) {
            self.init(reason: reason)
            isLocal = true
        }
    }

    public struct Finished: Sendable {
        public let id: ID
        public let result: Result<Answer, Failure>
    }

    public let id: ID
    public let url: String
    /// Whole lines without their ends, such as `TTL: 60`.
    public let headers: [String]
    /// The body of a POST; nil for a GET.
    public let body: [UInt8]?
    public let version: Version
    /// The transfer ends after this many bytes of the answer's body.
    public var answerBytesMaximum = 64 << 10
    /// The body of a PUT. Other methods ignore it.
    public var source = Source.bytes([])
    /// The file that takes the body of a 2xx answer. It is replaced at the start, and not synced.
    public var destination: String?
    /// The names of header fields for `Answer.fields`, in lower case.
    public var wantedFields: [String] = []
    /// Replaces the time limit of `HTTPTransfers`.
    public var limit: HTTPTransfers.TimeLimit?
    public var needsNewConnection = false
    /// Nil unless this is a request to an object store such as S3. Other requests are a POST if
    /// they have a `body`, and otherwise a GET.
    private(set) var method: Method?

    public init(
        id: ID, url: String, headers: [String], body: [UInt8]?, version: Version = .negotiated
    ) {
        self.id = id
        self.url = url
        self.headers = headers
        self.body = body
        self.version = version
    }

    /// A request for a stored object. Its content matters, so a 2xx answer that is cut off, or is
    /// longer than `answerBytesMaximum`, is a failure.
    public init(_ method: Method, id: ID = ID(rawValue: 0), url: String, headers: [String]) {
        self.init(id: id, url: url, headers: headers, body: nil, version: .http1)
        self.method = method
    }

    /// The host and the port.
    var authority: Substring { url.dropFirst(usesTLS ? 8 : 7).prefix { !"/?#".contains($0) } }

    /// A host name, or an IP address without brackets.
    var host: String {
        let isBracketed = authority.hasPrefix("[")
        return String(
            isBracketed
                ? authority.dropFirst().prefix { $0 != "]" } : authority.prefix { $0 != ":" })
    }

    var usesTLS: Bool { url.prefix(8).lowercased() == "https://" }

    /// Whether the handshake of TLS may choose HTTP/2.
    var mayNegotiate: Bool { usesTLS && version != .http1 }

    /// Refuses a URL or a header that libcurl would guess at, cut off, or split into several lines.
    func check() throws(Failure) {
        guard usesTLS || url.prefix(7).lowercased() == "http://" else {
            throw Failure(reason: "the address is neither http nor https")
        }
        guard url.utf8.allSatisfy({ (0x21..<0x7F).contains($0) }) else {
            throw Failure(reason: "the address has a character that must be escaped")
        }
        // A user name before an `@` would be mistaken for `host`, which decides whether the proxy
        // is used.
        guard !authority.contains("@") else { throw Failure(reason: "the address has a user name") }
        guard headers.allSatisfy({ $0.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F } }) else {
            throw Failure(reason: "a header has a control character")
        }
    }
}
