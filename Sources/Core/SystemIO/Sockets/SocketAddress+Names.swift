import CSystem
import Glibc

/// A host name has no address.
public struct NameFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String
}

/// These calls wait for the system's resolver, unless the host is an IP address.
extension SocketAddress {
    /// Uses the first of `all(of:port:)`, so that a server and its clients choose the same address.
    public init(resolving host: String, port: UInt16) throws(NameFailure) {
        self = try Self.all(of: host, port: port)[0]
    }

    /// The host's addresses, at least one and at most 16. Those of IPv4 come first.
    public static func all(of host: String, port: UInt16) throws(NameFailure) -> [SocketAddress] {
        let found = try addresses(of: host, port: port)
        guard !found.isEmpty else { throw NameFailure(description: "\(host) has no address") }
        return Array((found.filter { !$0.isIPv6 } + found.filter(\.isIPv6)).prefix(16))
    }

    static func addresses(of host: String, port: UInt16) throws(NameFailure)
        -> [SocketAddress]
    {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(host, String(port), &hints, &list)
        guard code == 0, let list else {
            throw NameFailure(description: "\(host): \(String(cString: gai_strerror(code)))")
        }
        defer { freeaddrinfo(list) }
        return sequence(first: list, next: { $0.pointee.ai_next }).compactMap { found in
            SocketAddress.filled { address, length in
                memcpy(
                    address, found.pointee.ai_addr,
                    Int(min(length.pointee, found.pointee.ai_addrlen)))
                return 0
            }
        }
    }
}
