public import Base
import CSystem
import Glibc

/// Owns a TCP connection, and closes it when the value is released. Its calls never block.
public struct StreamSocket: ~Copyable, Pollable {
    public enum ReadOutcome: Hashable, Sendable {
        case read(count: Int)
        /// There are no bytes now.
        case wouldBlock
        /// The other side has shut down its sending direction.
        case ended
    }

    public let descriptor: Int32

    init(descriptor: Int32) { self.descriptor = descriptor }

    deinit { close(descriptor) }

    /// Starts to connect. When the socket is writable, `finishConnecting` returns the result.
    public static func connect(
        to address: SocketAddress
    ) throws(SystemCallFailure) -> StreamSocket {
        let opened = socket(address.family, Self.kind, Int32(IPPROTO_TCP))
        guard opened >= 0 else { throw .last("socket", address.description) }
        let stream = StreamSocket(descriptor: opened)
        try stream.setNoDelay()
        let result = address.withSockaddr { Glibc.connect(opened, $0, $1) }
        if result != 0, errno != EINPROGRESS, errno != EINTR {
            throw .last("connect", address.description)
        }
        return stream
    }

    /// The `type` argument of `socket(2)`: a stream that never blocks, and is closed on `exec`.
    static let kind = Int32(
        SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue | SOCK_CLOEXEC.rawValue)

    /// - Throws: why the connection failed.
    public func finishConnecting() throws(SystemCallFailure) {
        var code: Int32 = 0
        var length = socklen_t(MemoryLayout<Int32>.size)
        guard getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &code, &length) == 0 else {
            throw .last("getsockopt")
        }
        guard code == 0 else { throw SystemCallFailure("connect", code: code) }
    }

    /// Disables Nagle's algorithm, so that small frames are sent at once.
    func setNoDelay() throws(SystemCallFailure) { try set(TCP_NODELAY, to: 1) }

    /// Ends the connection when the other side has acknowledged nothing for `limit`, whether there
    /// was something to send or not. Without this the kernel waits for a quarter of an hour.
    ///
    /// - Parameter limit: at least 2 s.
    public func noticeSilence(after limit: Duration) throws(SystemCallFailure) {
        let milliseconds = Int32(clamping: limit.nanoseconds / 1_000_000)
        try set(SO_KEEPALIVE, in: SOL_SOCKET, to: 1)
        // The first probe leaves after a second without traffic, then one each second.
        try set(TCP_KEEPIDLE, to: 1)
        try set(TCP_KEEPINTVL, to: 1)
        try set(TCP_KEEPCNT, to: max(1, milliseconds / 1_000 - 1))
        try set(TCP_USER_TIMEOUT, to: milliseconds)
    }

    private func set(
        _ option: Int32, in level: Int32 = Int32(IPPROTO_TCP), to value: Int32
    ) throws(SystemCallFailure) {
        var value = value
        let size = socklen_t(MemoryLayout<Int32>.size)
        guard setsockopt(descriptor, level, option, &value, size) == 0 else {
            throw .last("setsockopt")
        }
    }

    /// The address of the other side; nil if the connection is closed.
    public var peerAddress: SocketAddress? {
        addressBy { getpeername(descriptor, $0, $1) }
    }

    /// The address of this side.
    public var localAddress: SocketAddress? {
        addressBy { getsockname(descriptor, $0, $1) }
    }

    private func addressBy(
        _ call: (UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32
    ) -> SocketAddress? {
        SocketAddress.filled(by: call)
    }

    // MARK: Reading and writing

    /// Reads available bytes into a reusable buffer.
    public func read(into buffer: borrowing ReadBuffer, bytesMaximum: Int = .max)
        throws(SystemCallFailure) -> ReadOutcome
    {
        let space = buffer.space
        let count = retrying {
            recv(descriptor, space.baseAddress, min(space.count, bytesMaximum), 0)
        }
        if count > 0 { return .read(count: count) }
        if count == 0 { return .ended }
        if errno == EAGAIN { return .wouldBlock }
        throw .last("recv")
    }

    /// Writes as many bytes as the kernel accepts; 0 if it accepts none now.
    ///
    /// Throws if the other side has closed the connection, instead of raising SIGPIPE.
    ///
    /// - Parameter isLast: `endWriting` follows at once. The kernel holds back the last packet
    ///   until then, so that the data and the end are sent together and wake the other side once.
    public func write(
        _ bytes: UnsafeRawBufferPointer, isLast: Bool = false
    ) throws(SystemCallFailure) -> Int {
        let flags = Int32(isLast ? MSG_NOSIGNAL | MSG_MORE : MSG_NOSIGNAL)
        let count = retrying { send(descriptor, bytes.baseAddress, bytes.count, flags) }
        if count >= 0 { return count }
        if errno == EAGAIN { return 0 }
        throw .last("send")
    }

    /// Shuts down the sending direction. Reading is still possible.
    public func endWriting() throws(SystemCallFailure) {
        guard shutdown(descriptor, Int32(SHUT_WR)) == 0 else { throw .last("shutdown") }
    }
}

extension SocketAddress {
    /// The address that a system call such as `getpeername` writes; nil if the call fails.
    static func filled(
        by call: (UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32
    ) -> SocketAddress? {
        var storage = sockaddr_storage()
        var length = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let result = withUnsafeMutablePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { call($0, &length) }
        }
        return result == 0 ? SocketAddress(storage) : nil
    }
}

/// The buffer that sockets read into. Each thread has one.
public struct ReadBuffer: ~Copyable {
    /// The memory that each read overwrites.
    let space: UnsafeMutableRawBufferPointer

    public init(bytes: Int = 64 << 10) {
        space = UnsafeMutableRawBufferPointer.allocate(byteCount: bytes, alignment: 16)
    }

    deinit { space.deallocate() }

    /// The most bytes that one read returns.
    public var capacity: Int { space.count }

    /// Copies the first `count` bytes.
    public func bytes(_ count: Int) -> Bytes {
        // Treat the memory as `UInt8` first. Making the array directly from a raw buffer is slower,
        // because the Swift runtime then looks up the array's type on each call.
        withBytes(count) { Bytes([UInt8]($0.assumingMemoryBound(to: UInt8.self))) }
    }
}
