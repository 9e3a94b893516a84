import CSystem
import Glibc

/// Owns a listening TCP socket. Its calls never block.
public struct ListeningSocket: ~Copyable, Pollable {
    public let descriptor: Int32
    /// Contains the port that the kernel chose if port 0 was requested.
    public let address: SocketAddress

    /// - Parameter backlog: how many connections may wait to be accepted.
    public init(on address: SocketAddress, backlog: Int32 = 1_024) throws(SystemCallFailure) {
        let opened = socket(address.family, StreamSocket.kind, Int32(IPPROTO_TCP))
        guard opened >= 0 else { throw .last("socket", address.description) }
        do throws(SystemCallFailure) {
            self.address = try Self.listen(opened, on: address, backlog: backlog)
        } catch {
            close(opened)
            throw error
        }
        descriptor = opened
    }

    deinit {
        // A child process that another thread is starting has a copy of the descriptor until it
        // calls exec. Without the shutdown, that copy would keep the socket listening.
        shutdown(descriptor, Int32(SHUT_RDWR))
        close(descriptor)
    }

    /// Throws if a socket cannot be bound to the host of `address`. It leaves the port alone.
    public static func tryBinding(toHostOf address: SocketAddress) throws(SystemCallFailure) {
        let opened = socket(address.family, StreamSocket.kind, Int32(IPPROTO_TCP))
        guard opened >= 0 else { throw .last("socket", address.host) }
        defer { close(opened) }
        guard address.withAnyPort.withSockaddr({ bind(opened, $0, $1) }) == 0 else {
            throw .last("bind", address.host)
        }
    }

    private static func listen(
        _ descriptor: Int32, on address: SocketAddress, backlog: Int32
    ) throws(SystemCallFailure) -> SocketAddress {
        var one: Int32 = 1
        let size = socklen_t(MemoryLayout<Int32>.size)
        // Allows a node that was killed to listen again at once.
        guard setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &one, size) == 0 else {
            throw .last("setsockopt", address.description)
        }
        if address.isIPv6 {
            // `::` takes IPv4 as well, whatever the system's default is.
            var zero: Int32 = 0
            guard setsockopt(descriptor, Int32(IPPROTO_IPV6), IPV6_V6ONLY, &zero, size) == 0 else {
                throw .last("setsockopt", address.description)
            }
        }
        guard address.withSockaddr({ bind(descriptor, $0, $1) }) == 0 else {
            throw .last("bind", address.description)
        }
        guard Glibc.listen(descriptor, backlog) == 0 else {
            throw .last("listen", address.description)
        }
        return SocketAddress.filled { getsockname(descriptor, $0, $1) } ?? address
    }

    /// The next connection; nil if none is waiting.
    ///
    /// - Throws: for example if there are no file descriptors left. Stop accepting for a while
    ///   then.
    public func accept() throws(SystemCallFailure) -> StreamSocket? {
        while true {
            let accepted = accept4(
                descriptor, nil, nil, Int32(SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue))
            if accepted >= 0 {
                let stream = StreamSocket(descriptor: accepted)
                try stream.setNoDelay()
                return stream
            }
            switch errno {
            case EAGAIN: return nil
            // This client has already disconnected. Try the next one.
            case EINTR, ECONNABORTED, EPROTO, EHOSTUNREACH, ENETUNREACH, ENETDOWN, EPERM: continue
            default: throw .last("accept4", address.description)
            }
        }
    }
}
