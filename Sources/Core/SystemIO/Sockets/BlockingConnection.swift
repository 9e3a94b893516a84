public import Base
import Glibc

/// A connection to a server, with or without TLS, for a thread that may wait. All calls share one
/// deadline; only the DNS lookup has time limits of its own.
///
/// Calls throw `NameFailure`, `SystemCallFailure` or `TLSFailure`.
public final class BlockingConnection {
    private let socket: StreamSocket
    public var deadline: Instant
    private var tls: TLSSession?
    private let buffer = ReadBuffer()

    /// False until the handshake of TLS is complete. Before that, no byte of `send` has left.
    public var isEstablished: Bool { tls?.isEstablished ?? true }

    /// Tries each address of the host.
    ///
    /// - Parameters:
    ///   - trust: nil for plain text.
    ///   - rule: leaves out the addresses that it refuses. If none is left, its refusal is thrown.
    public static func open(
        to host: String, port: UInt16, trusting trust: TLSTrust?, until deadline: Instant,
        within rule: PlainTextRule? = nil
    ) throws -> BlockingConnection {
        var failure: any Error = NameFailure(description: "\(host) has no address")
        var addresses: [SocketAddress] = []
        for address in try SocketAddress.addresses(of: host, port: port) {
            if let refusal = rule?.refusal(of: address) {
                failure = refusal
            } else {
                addresses.append(address)
            }
        }
        for (index, address) in addresses.enumerated() {
            do {
                let connection = BlockingConnection(
                    try StreamSocket.connect(to: address), until: deadline)
                // Each address gets only its share of the time, so that a silent one leaves time
                // for the others.
                let now = SystemClock.instant()
                try connection.wait(
                    for: POLLOUT, until: now + (deadline - now) / (addresses.count - index))
                try connection.socket.finishConnecting()
                if let trust { try connection.startTLS(to: host, trusting: trust) }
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

    /// From now on all bytes are encrypted, as in a tunnel that a proxy has just opened.
    public func startTLS(to host: String, trusting trust: TLSTrust) throws(TLSFailure) {
        tls = try TLSSession(to: host, trusting: trust)
    }

    public func send(_ bytes: Bytes) throws {
        guard let tls else { return try write(bytes) }
        tls.send(bytes)
        try write(try tls.takeOutgoing())
    }

    /// The next bytes, or nil at the end of the stream. With TLS, this call also writes any bytes
    /// of `send` that have waited for the handshake.
    ///
    /// - Parameter wakeUp: ends the wait, and the result is empty.
    public func receive(unless wakeUp: WakeUp? = nil) throws -> Bytes? {
        guard let tls else { return try read(unless: wakeUp) }
        while !tls.isEnded, let encrypted = try read(unless: wakeUp) {
            if encrypted.isEmpty { return encrypted }
            let plain = try tls.receive(encrypted)
            try write(try tls.takeOutgoing())
            if !plain.isEmpty { return plain }
        }
        return nil
    }

    private func write(_ bytes: Bytes) throws {
        var rest = bytes.array[...]
        while !rest.isEmpty {
            try wait(for: POLLOUT, until: deadline)
            rest = rest.dropFirst(try rest.withUnsafeBytes { try socket.write($0) })
        }
    }

    private func read(unless wakeUp: WakeUp?) throws(SystemCallFailure) -> Bytes? {
        while true {
            guard try wait(for: POLLIN, until: deadline, unless: wakeUp) else { return Bytes() }
            switch try socket.read(into: buffer) {
            case .read(let count): return buffer.bytes(count)
            case .ended: return nil
            case .wouldBlock: continue
            }
        }
    }

    /// - Returns: false if `wakeUp` has ended the wait.
    @discardableResult
    private func wait(
        for event: Int32, until end: Instant, unless wakeUp: WakeUp? = nil
    ) throws(SystemCallFailure) -> Bool {
        var wanted = [
            pollfd(fd: socket.descriptor, events: Int16(event), revents: 0),
            pollfd(fd: wakeUp?.descriptor ?? -1, events: Int16(POLLIN), revents: 0),
        ]
        let ready: Int32 = retrying {
            let milliseconds = (end - SystemClock.instant()).nanoseconds / 1_000_000
            return milliseconds > 0 ? poll(&wanted, 2, Int32(clamping: milliseconds)) : 0
        }
        guard ready > 0 else {
            throw ready == 0 ? SystemCallFailure("poll", code: ETIMEDOUT) : .last("poll")
        }
        return wanted[1].revents == 0
    }
}
