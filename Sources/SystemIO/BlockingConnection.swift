public import Base
import Glibc

/// A host name has no address.
struct NameFailure: Error, Hashable, Sendable, CustomStringConvertible {
    let description: String
}

/// A connection to a server, with or without TLS, for a thread that may wait. All calls together
/// end at one deadline; only the system's search for a name has time limits of its own.
///
/// Calls throw `NameFailure`, `SystemCallFailure` or `TLSFailure`.
public final class BlockingConnection {
    private let socket: StreamSocket
    private let deadline: Instant
    private var tls: TLSSession?
    private let buffer = ReadBuffer()

    /// Tries each address of the host.
    ///
    /// - Parameter trust: nil for plain text.
    public static func open(
        to host: String, port: UInt16, trusting trust: TLSTrust?, until deadline: Instant
    ) throws -> BlockingConnection {
        var failure: any Error = NameFailure(description: "\(host) has no address")
        let addresses = try addresses(of: host, port: port)
        for (index, address) in addresses.enumerated() {
            do {
                let connection = BlockingConnection(
                    try StreamSocket.connect(to: address), until: deadline)
                // A silent address leaves time for the others.
                let now = SystemClock.instant()
                try connection.wait(
                    for: POLLOUT, until: now + (deadline - now) / (addresses.count - index))
                try connection.socket.finishConnecting()
                if let trust { try connection.secure(with: TLSSession(to: host, trusting: trust)) }
                return connection
            } catch let error as SystemCallFailure {
                failure = error
            }
        }
        throw failure
    }

    private init(_ socket: consuming StreamSocket, until deadline: Instant) {
        self.socket = socket
        self.deadline = deadline
    }

    public func send(_ bytes: Bytes) throws {
        guard let tls else { return try write(bytes) }
        try tls.encrypt(bytes)
        while let encrypted = tls.takeOutgoing() { try write(encrypted) }
    }

    /// The next bytes; nil at their end.
    public func receive() throws -> Bytes? {
        guard let tls else { return try read() }
        while true {
            if let bytes = try tls.takeDecrypted() { return bytes }
            while let reply = tls.takeOutgoing() { try write(reply) }
            guard !tls.isEnded, let encrypted = try read() else { return nil }
            try tls.receive(encrypted)
        }
    }

    private static func addresses(of host: String, port: UInt16) throws(NameFailure)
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

    private func secure(with session: TLSSession) throws {
        while try !session.shakeHands() {
            while let bytes = session.takeOutgoing() { try write(bytes) }
            guard !session.isEnded, let bytes = try read() else {
                throw TLSFailure(description: "TLS: the server closed the connection")
            }
            try session.receive(bytes)
        }
        tls = session
    }

    private func write(_ bytes: Bytes) throws {
        var rest = bytes.array[...]
        while !rest.isEmpty {
            try wait(for: POLLOUT, until: deadline)
            rest = rest.dropFirst(try rest.withUnsafeBytes { try socket.write($0) })
        }
    }

    private func read() throws(SystemCallFailure) -> Bytes? {
        while true {
            try wait(for: POLLIN, until: deadline)
            switch try socket.read(into: buffer) {
            case .read(let count): return buffer.bytes(count)
            case .ended: return nil
            case .wouldBlock: continue
            }
        }
    }

    private func wait(for event: Int32, until end: Instant) throws(SystemCallFailure) {
        var wanted = pollfd(fd: socket.descriptor, events: Int16(event), revents: 0)
        let ready: Int32 = retrying {
            let milliseconds = (end - SystemClock.instant()).nanoseconds / 1_000_000
            return milliseconds > 0 ? poll(&wanted, 1, Int32(clamping: milliseconds)) : 0
        }
        guard ready > 0 else {
            throw ready == 0 ? SystemCallFailure("poll", code: ETIMEDOUT) : .last("poll")
        }
    }
}
