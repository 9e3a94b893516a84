import HTTPWire

/// Where a client connected from, without its port.
public struct ClientAddress: Hashable, Sendable {
    /// For people and the log, such as `203.0.113.7`.
    public let host: String

    /// - Parameter host: a numeric address.
    public init(host: String) { self.host = host }

    /// The client of a request that came through proxies, each of which has added the address of
    /// its own client to `X-Forwarded-For`. Nil if there is no valid address.
    ///
    /// Only the last `proxiesCount` addresses are trusted. Earlier ones come from the client, and
    /// may be forged.
    init?(_ request: HTTPRequest, behindProxies proxiesCount: Int) {
        guard proxiesCount > 0 else { return nil }
        let added = request.headers.values(of: "X-Forwarded-For")
            .flatMap { $0.split(separator: ",") }.suffix(proxiesCount)
        guard let text = added.first?.drop(while: { $0 == " " }),
            (2...Self.textMaximum).contains(text.utf8.count),
            text.allSatisfy({ $0.isASCII && ($0.isHexDigit || $0 == ":" || $0 == ".") })
        else { return nil }
        // Some proxies add a port, or write an IPv4 address as ::ffff:192.0.2.1.
        self.init(host: String(text.split(separator: ":").first { $0.contains(".") } ?? text))
    }

    /// The longest text of a numeric IPv6 address.
    private static let textMaximum = 45

    /// The client's network, which is what one subscriber usually has: an IPv4 address, or the
    /// first half of an IPv6 address. Clients of one network share their limits.
    var network: String {
        guard host.contains(":") else { return host }
        let groups = host.split(separator: ":", omittingEmptySubsequences: false)
        // "::" stands for as many zeros as are missing, and leaves an empty group.
        let gap = groups.firstIndex(of: "") ?? groups.count
        let after = groups.dropFirst(gap).filter { !$0.isEmpty }
        let zeros = [Substring](repeating: "0", count: max(0, 8 - gap - after.count))
        return (groups.prefix(gap) + zeros + after).prefix(4).joined(separator: ":") + "::"
    }
}
