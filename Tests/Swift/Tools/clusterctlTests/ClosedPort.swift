import Glibc
import Testing

/// A port on loopback that refuses connections: this process has bound it but never listens.
final class ClosedPort {
    let number: UInt16
    private let descriptor: Int32

    init() throws {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = inet_addr("127.0.0.1")
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isBound = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { general in
                guard bind(descriptor, general, length) == 0 else { return false }
                return getsockname(descriptor, general, &length) == 0
            }
        }
        self.descriptor = descriptor
        number = UInt16(bigEndian: address.sin_port)
        try #require(isBound, "cannot bind a port on loopback")
    }

    deinit { close(descriptor) }

    /// Lets a node listen on the port. The kernel still gives it to no socket that asks for any.
    func allowListener() throws {
        var isOn: Int32 = 1
        let size = socklen_t(MemoryLayout<Int32>.size)
        let result = setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, size)
        try #require(result == 0)
    }
}
