/// A range of IP addresses, such as `10.0.0.0/24` or `2001:db8::/32`.
///
/// Source: RFC 4632 §3.1, RFC 4291 §2.3.
public struct IPNetwork: Hashable, Sendable {
    /// All addresses of IPv4, and all of IPv6.
    public static let everything: [IPNetwork] = ["0.0.0.0/0", "::/0"].compactMap(IPNetwork.init)
    fileprivate static let loopback: [IPNetwork] = ["127.0.0.0/8", "::1"].compactMap(IPNetwork.init)

    private let first: [UInt8]
    private let prefixBits: Int

    /// An address without a prefix length stands for itself alone. Nil for other texts, and if the
    /// address is not the first of its range: `10.0.0.5/2` is more likely a typo than a quarter of
    /// the Internet.
    public init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard !text.utf8.contains(0), let written = SocketAddress(host: String(parts[0]), port: 0),
            let length = parts.count == 1 ? UInt8(written.address.count * 8) : UInt8(parts[1])
        else { return nil }
        first = written.unmapped.address
        prefixBits = Int(length) - (written.address.count - first.count) * 8
        guard (0...first.count * 8).contains(prefixBits), contains(written) else { return nil }
    }

    /// An IPv4 address is in no IPv6 network, not even in `::/0`.
    public func contains(_ address: SocketAddress) -> Bool {
        let bytes = address.unmapped.address
        return bytes.count == first.count
            && bytes.indices.allSatisfy { index in
                let hostBits = 8 - min(8, max(0, prefixBits - index * 8))
                return (bytes[index] >> hostBits) << hostBits == first[index]
            }
    }
}

extension SocketAddress {
    public var isLoopback: Bool { IPNetwork.loopback.contains { $0.contains(self) } }
}
