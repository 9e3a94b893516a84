import CSystem
import Glibc
import Synchronization

/// Where a request without TLS may go: to this machine, and to the trusted networks.
///
/// A name can lead anywhere, so each address is judged just before the connection is made. One
/// thread may replace the networks while others send.
public final class PlainTextRule: Sendable {
    private let networks: Mutex<[IPNetwork]>
    private let advice: String

    /// - Parameter advice: the end of the reason for a refused address.
    public init(trusting networks: [IPNetwork] = [], advice: String = "") {
        self.networks = Mutex(networks)
        self.advice = advice
    }

    public func trust(only next: [IPNetwork]) { networks.withLock { $0 = next } }

    /// Why no plain text may go to `address`; nil if it may. The reason is terse, because logs cut
    /// it after 100 characters.
    public func refusal(of address: SocketAddress) -> HTTPTransfer.Failure? {
        if address.isLoopback || lists(address) || Self.isOwn(address) { return nil }
        let remedies: String = "use https, or add it to \"trustedNetworks\"\(advice)"
        return HTTPTransfer.Failure(local: "no plain text to \(address.host): \(remedies)")
    }

    /// Why no plain text may go on from a proxy to `host`; nil if it may. The proxy resolves names,
    /// so a name passes only if all addresses are trusted.
    public func refusal(behindProxy host: String) -> HTTPTransfer.Failure? {
        if let address = SocketAddress(host: host, port: 0) { return refusal(of: address) }
        let listed: [IPNetwork] = networks.withLock { $0 }
        if listed.contains(IPNetwork.everything[0]) { return nil }
        return HTTPTransfer.Failure(
            local: "no plain text by proxy to \(host): use https, or add it to \"direct\"")
    }

    private func lists(_ address: SocketAddress) -> Bool {
        let listed: [IPNetwork] = networks.withLock { $0 }
        return listed.contains { $0.contains(address) }
    }

    /// Whether `address` belongs to this machine, which then sends to it from the same address.
    /// Connecting a UDP socket only looks up the route, and sends nothing.
    private static func isOwn(_ address: SocketAddress) -> Bool {
        let probe: Int32 = socket(
            address.family, Int32(SOCK_DGRAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard probe >= 0 else { return false }
        defer { close(probe) }
        let result: Int32 = address.withSockaddr { Glibc.connect(probe, $0, $1) }
        let source: SocketAddress? = SocketAddress.filled(by: { getsockname(probe, $0, $1) })
        guard result == 0, let source else { return false }
        return source.isLoopback || source.host == address.host
    }
}
