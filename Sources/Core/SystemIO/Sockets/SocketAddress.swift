import CSystem
import Glibc

/// A numeric IPv4 or IPv6 address with a port.
public struct SocketAddress: Hashable, Sendable, CustomStringConvertible {
    /// A socket on `::` sees IPv4 clients as IPv6 addresses with this prefix (RFC 4291 §2.5.5.2).
    /// They are converted to IPv4, because as IPv6 addresses they would all be in one network and
    /// share its rate and connection limits.
    private static let mappedPrefix: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255]

    /// 4 or 16 bytes.
    let address: [UInt8]
    public let port: UInt16

    /// Parses an address such as `127.0.0.1` or `::1`. Nil for anything else, including host names.
    public init?(host: String, port: UInt16) {
        var four = in_addr()
        var sixteen = in6_addr()
        if inet_pton(AF_INET, host, &four) == 1 {
            address = withUnsafeBytes(of: &four) { Array($0) }
        } else if inet_pton(AF_INET6, host, &sixteen) == 1 {
            address = withUnsafeBytes(of: &sixteen) { Array($0) }
        } else {
            return nil
        }
        self.port = port
    }

    private init(address: [UInt8], port: UInt16) {
        self.address = address
        self.port = port
    }

    /// Converts an address from the kernel; nil for other address families.
    init?(_ storage: sockaddr_storage) {
        let family = Int32(storage.ss_family)
        let made: SocketAddress? = withUnsafeBytes(of: storage) { bytes in
            switch family {
            case AF_INET:
                let value = bytes.loadUnaligned(as: sockaddr_in.self)
                return SocketAddress(
                    address: withUnsafeBytes(of: value.sin_addr) { Array($0) },
                    port: UInt16(bigEndian: value.sin_port))
            case AF_INET6:
                let value = bytes.loadUnaligned(as: sockaddr_in6.self)
                return SocketAddress(
                    address: withUnsafeBytes(of: value.sin6_addr) { Array($0) },
                    port: UInt16(bigEndian: value.sin6_port)
                ).unmapped
            default: return nil
            }
        }
        guard let made else { return nil }
        self = made
    }

    public var isIPv6: Bool { address.count == 16 }

    /// The address without the port.
    public var host: String {
        var text = [CChar](repeating: 0, count: 64)
        let family = isIPv6 ? AF_INET6 : AF_INET
        guard inet_ntop(family, address, &text, socklen_t(text.count)) != nil else { return "?" }
        return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    public var description: String { isIPv6 ? "[\(host)]:\(port)" : "\(host):\(port)" }

    /// The IPv4 address, if this is its IPv6 form.
    var unmapped: SocketAddress {
        guard address.starts(with: Self.mappedPrefix) else { return self }
        return SocketAddress(address: Array(address[Self.mappedPrefix.count...]), port: port)
    }

    var withAnyPort: SocketAddress { SocketAddress(address: address, port: 0) }

    var family: Int32 { isIPv6 ? AF_INET6 : AF_INET }

    func withSockaddr<Result>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Result) -> Result {
        var storage = sockaddr_storage()
        let length = withUnsafeMutableBytes(of: &storage) { bytes -> Int in
            if isIPv6 {
                var value = sockaddr_in6()
                value.sin6_family = sa_family_t(AF_INET6)
                value.sin6_port = port.bigEndian
                withUnsafeMutableBytes(of: &value.sin6_addr) { $0.copyBytes(from: address) }
                bytes.storeBytes(of: value, as: sockaddr_in6.self)
                return MemoryLayout<sockaddr_in6>.size
            }
            var value = sockaddr_in()
            value.sin_family = sa_family_t(AF_INET)
            value.sin_port = port.bigEndian
            withUnsafeMutableBytes(of: &value.sin_addr) { $0.copyBytes(from: address) }
            bytes.storeBytes(of: value, as: sockaddr_in.self)
            return MemoryLayout<sockaddr_in>.size
        }
        return withUnsafePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(length))
            }
        }
    }
}
