import Base

/// An outgoing proxy. Each connection through it is a tunnel (CONNECT), so TLS still ends at the
/// server, and the proxy reads nothing of an `https` request.
public struct HTTPProxy: Hashable, Sendable {
    /// A host name, or an IP address without brackets.
    public let host: String
    public let port: UInt16
    /// Nil if the proxy needs no log-in.
    public let user: String?
    public var password = ""
    private let direct: [String]

    /// - Parameter direct: hosts, and endings such as `.svc`, that are reached without the proxy.
    public init(host: String, port: UInt16, user: String? = nil, direct: [String] = []) {
        self.host = host
        self.port = port
        self.user = user
        self.direct = direct.map(Self.canonical)
    }

    /// Whether connections to `host` go through the proxy. No name is looked up for this, since
    /// only the proxy may be able to resolve it.
    public func carries(_ host: String) -> Bool {
        let host = Self.canonical(host)
        return !Self.isLoopback(host)
            && !direct.contains { $0.hasPrefix(".") ? host.hasSuffix($0) : host == $0 }
    }

    /// The head of the request for a tunnel, as lines without their ends.
    public func tunnelRequest(to host: String, port: UInt16) -> [String] {
        let target = Self.authority(host, port)
        return ["CONNECT \(target) HTTP/1.1", "Host: \(target)"] + headers
    }

    /// Why the proxy has answered a request for a tunnel with `status`; nil if the tunnel is open.
    public static func refusal(status: Int) -> String? {
        switch status {
        case 200..<300: nil
        case 401, 407: "the proxy refused the log-in: status \(status)"
        case 500...: "the proxy did not reach the host: status \(status)"
        default: "the proxy refused the connection: status \(status)"
        }
    }

    /// The error text for a proxy that could not be reached.
    public static func absence(_ reason: String) -> String {
        "the proxy was not reached: \(reason)"
    }

    var url: String { "http://" + Self.authority(host, port) }

    /// Source: RFC 7617 §2.
    var headers: [String] {
        guard let user else { return [] }
        return ["Proxy-Authorization: Basic " + Base64.text(of: Bytes("\(user):\(password)"))]
    }

    private static func authority(_ host: String, _ port: UInt16) -> String {
        (host.contains(":") ? "[\(host)]" : host) + ":\(port)"
    }

    /// One spelling for each host.
    private static func canonical(_ host: String) -> String {
        SocketAddress(host: host, port: 0)?.host
            ?? host.dropLast(host.hasSuffix(".") ? 1 : 0).lowercased()
    }

    /// Loopback hosts never go through the proxy, because there they would mean the proxy's own
    /// machine.
    private static func isLoopback(_ host: String) -> Bool {
        guard SocketAddress(host: host, port: 0) != nil else {
            return host == "localhost" || host.hasSuffix(".localhost")
        }
        return host == "::1" || host.hasPrefix("127.") || host.hasPrefix("::ffff:127.")
    }
}
