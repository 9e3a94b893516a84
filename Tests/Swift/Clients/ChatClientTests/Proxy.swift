import Foundation
import Synchronization
import Testing

/// Stands between clients and one node on loopback. It records the calls, and injects faults when
/// told to.
final class Proxy: Sendable {
    /// The codes in the events that a node posts to `/hook` at this proxy.
    let hookCodes = AsyncStream<String>.makeStream()

    struct State {
        /// The method and the target of each request that the node has answered without an error.
        var calls: [String] = []
        /// For the node's bytes. Both texts have one length, so that frames stay whole.
        var replacements: [String: String] = [:]
        /// A connection ends when it has carried more in one direction.
        var bytesMaximum = Int.max
        fileprivate var isStopped = false
    }

    let state = Mutex(State())
    private let listener: Int32
    private let nodePort: UInt16

    init(on port: UInt16, to nodePort: UInt16) throws {
        self.nodePort = nodePort
        listener = try #require(Self.open(port, with: bind))
        try #require(listen(listener, 128) == 0)
        Thread.detachNewThread { [self] in
            while !state.withLock(\.isStopped) {
                let client = accept(listener, nil, nil)
                if client >= 0 { Thread.detachNewThread { self.relay(client) } }
            }
            close(listener)
        }
    }

    func stop() {
        state.withLock {
            $0.isStopped = true
            shutdown(listener, Int32(SHUT_RDWR))
        }
    }

    /// Below the range of outgoing connections, and never the same twice.
    static func freePort() -> UInt16 {
        while true {
            let port = UInt16(
                20_000 + portCounter.wrappingAdd(1, ordering: .relaxed).newValue % 12_000)
            guard let probe = open(port, with: bind) else { continue }
            close(probe)
            return port
        }
    }

    /// Test programs that run side by side begin far apart.
    private static let portCounter = Atomic(UInt64(getpid()) * 1_009)

    static func open(
        _ port: UInt16, with call: (Int32, UnsafePointer<sockaddr>?, socklen_t) -> Int32
    ) -> Int32? {
        let made = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        var isOn: Int32 = 1
        setsockopt(made, SOL_SOCKET, SO_REUSEADDR, &isOn, 4)
        setsockopt(made, Int32(IPPROTO_TCP), TCP_NODELAY, &isOn, 4)
        var loopback = sockaddr_in()
        (loopback.sin_family, loopback.sin_port) = (sa_family_t(AF_INET), port.bigEndian)
        loopback.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        var address = unsafeBitCast(loopback, to: sockaddr.self)
        if call(made, &address, socklen_t(MemoryLayout<sockaddr>.size)) == 0 { return made }
        close(made)
        return nil
    }

    private func relay(_ client: Int32) {
        defer {
            // A node that started meanwhile may have inherited the socket.
            shutdown(client, Int32(SHUT_RDWR))
            close(client)
        }
        guard let node = Self.open(nodePort, with: connect) else { return }
        defer { close(node) }
        var ends = [client, node].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        var (carried, call) = ([0, 0], "")
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        while poll(&ends, 2, -1) > 0 {
            let side = ends[0].revents == 0 ? 1 : 0
            let count = read(ends[side].fd, &buffer, buffer.count)
            let rules = state.withLock { $0 }
            guard count > 0, carried[side] + count <= rules.bytesMaximum else { return }
            var bytes = Array(buffer[..<count])
            if carried[side] == 0 {
                let words = bytes.split(separator: UInt8(ascii: " "), maxSplits: 2).prefix(2)
                    .map { String(decoding: $0, as: UTF8.self) }
                if side == 0 { call = words.joined(separator: " ") }
                if side == 1, words[1] < "300" { state.withLock { $0.calls.append(call) } }
            }
            if side == 0, call == "POST /hook",
                let code = String(decoding: bytes, as: UTF8.self).firstMatch(of: /"code":"(.+?)"/)
            {
                hookCodes.continuation.yield(String(code.1))
            }
            carried[side] += count
            for (old, new) in rules.replacements where side == 1 {
                bytes.replace(Array(old.utf8), with: Array(new.utf8))
            }
            guard send(ends[1 - side].fd, bytes, count, Int32(MSG_NOSIGNAL)) == count else {
                return
            }
        }
    }
}
