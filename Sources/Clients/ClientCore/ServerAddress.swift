import Base
import HTTPWire

/// The address of a node's port for clients.
public struct ServerAddress: Hashable, Sendable, CustomStringConvertible {
    public let host: String
    public let port: UInt16
    public private(set) var usesTLS = false
    /// The path under which a proxy serves the node, such as `/chat`. Usually empty.
    public private(set) var path = ""

    private static let urlBytesMaximum = 2_048

    public init(host: String, port: UInt16) {
        self.host = host
        self.port = port
    }

    /// Parses the `http`, `https`, `ws` or `wss` address of a node or of its WebSocket.
    public init?(url: String) {
        guard url.utf8.count <= Self.urlBytesMaximum,
            let scheme = ["http://", "ws://", "https://", "wss://"].first(where: url.hasPrefix)
        else { return nil }
        let usesTLS = scheme == "https://" || scheme == "wss://"
        let rest = url.dropFirst(scheme.count).prefix { $0 != "?" && $0 != "#" }
        let authority = String(rest.prefix { $0 != "/" })
        let hasPort = authority.contains(":") && !authority.hasSuffix("]")
        self.init(hasPort ? authority : authority + (usesTLS ? ":443" : ":80"))
        self.usesTLS = usesTLS
        path = String(rest.dropFirst(authority.count))
        for end in ["/v1/socket", "/"] where path.hasSuffix(end) { path.removeLast(end.count) }
        do throws(HTTPFailure) {
            _ = try target("/")
        } catch {
            return nil
        }
    }

    /// Parses `host:port`, with an IPv6 address in brackets.
    public init?(_ text: String) {
        guard let colon = text.lastIndex(of: ":"), colon > text.startIndex,
            let port = UInt16(text[text.index(after: colon)...]), port > 0
        else { return nil }
        var host = text[..<colon]
        if host.hasPrefix("["), host.hasSuffix("]"), host.count > 2 {
            host = host.dropFirst().dropLast()
        } else if host.contains(":") {
            return nil
        }
        guard host.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F && $0 != UInt8(ascii: "@") }) else {
            return nil
        }
        self.init(host: String(host), port: port)
    }

    /// Parses the `url` of another node, which this node has named. Nil if only one of the two
    /// addresses uses TLS, so that a node cannot make the client send its token unencrypted. For
    /// the same reason, a client that came through a tunnel takes no address of another machine.
    public func sibling(at url: String?) -> ServerAddress? {
        guard let other = url.flatMap(Self.init(url:)), other.usesTLS == usesTLS else { return nil }
        return usesTLS || !isLoopback || other.isLoopback ? other : nil
    }

    /// Whether requests to this address cross a network in plain text.
    public var isExposed: Bool { !usesTLS && !isLoopback }

    private var isLoopback: Bool {
        ["localhost", "::1"].contains(host)
            || host.hasPrefix("127.") && host.allSatisfy { $0.isNumber || $0 == "." }
    }

    /// The request target for a path of the API.
    func target(_ route: Bytes) throws(HTTPFailure) -> HTTPTarget {
        try HTTPTarget(parsing: path.isEmpty ? route : Bytes(Array(path.utf8) + route.array))
    }

    /// `host:port`, as in a `Host` field.
    public var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}
