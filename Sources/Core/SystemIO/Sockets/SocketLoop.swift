public import Base

/// Runs many TCP connections on one thread, for the command-line tools, with an epoll and queues of
/// unsent bytes. Each connection has a key that is never reused.
///
/// A class, because it owns file descriptors.
public final class SocketLoop {
    public enum Event: Hashable, Sendable {
        case connected
        case received(Bytes)
        /// The connection failed or ended. It is the last event, and does not follow `close`.
        case closed
    }

    private final class Connection {
        let socket: StreamSocket
        var queue = SendQueue()
        var isConnecting = true
        var isClosing = false
        var isReading = true
        var interest: EventPoll.Interest = [.reading, .writing]
        /// The listener that has accepted it.
        var listener: UInt64?

        init(_ socket: consuming StreamSocket) { self.socket = socket }
    }

    private final class Listener {
        let socket: ListeningSocket

        init(_ socket: consuming ListeningSocket) { self.socket = socket }
    }

    private var poll: EventPoll
    private var listeners: [UInt64: Listener] = [:]
    private let buffer = ReadBuffer(bytes: 256 << 10)
    private var connections: [UInt64: Connection] = [:]
    private var lastKey: UInt64 = 0
    private var ready: [EventPoll.Ready] = []
    /// Connections that failed outside of `wait`; the next call reports them.
    private var failed: [UInt64] = []
    /// Whether a signal has arrived after `watch`.
    public private(set) var isInterrupted = false

    private static let signalKey = UInt64.max

    public init() throws(SystemCallFailure) { poll = try EventPoll() }

    /// Lets these signals end `wait`. The caller must keep `signals` alive, because that value owns
    /// the file descriptor.
    public func watch(_ signals: borrowing ProcessSignals) throws(SystemCallFailure) {
        try poll.add(signals, key: Self.signalKey, for: .reading)
    }

    /// Starts to connect. `connected` or `closed` follows.
    ///
    /// - Throws: if the attempt fails at once, such as for lack of descriptors.
    public func connect(to address: SocketAddress) throws(SystemCallFailure) -> UInt64 {
        lastKey += 1
        let connection = Connection(try StreamSocket.connect(to: address))
        try poll.add(connection.socket, key: lastKey, for: [.reading, .writing])
        connections[lastKey] = connection
        return lastKey
    }

    /// Like `connect`, but reports every failure as `closed`.
    public func open(_ address: SocketAddress) -> UInt64 {
        do throws(SystemCallFailure) {
            return try connect(to: address)
        } catch {
            failed.append(lastKey)
            return lastKey
        }
    }

    /// Accepts connections until `close`. Each one gets a key of its own, and begins with
    /// `connected`.
    public func listen(on address: SocketAddress) throws(SystemCallFailure) -> UInt64 {
        lastKey += 1
        let listener = Listener(try ListeningSocket(on: address))
        try poll.add(listener.socket, key: lastKey, for: .reading)
        listeners[lastKey] = listener
        return lastKey
    }

    /// The listener that has accepted a connection; nil for one that this loop has opened.
    public func listener(of key: UInt64) -> UInt64? { connections[key]?.listener }

    /// Sends at once, or as soon as the connection can take the bytes.
    public func send(_ bytes: Bytes, over key: UInt64) {
        guard let connection = connections[key], !connection.isClosing else { return }
        connection.queue.append(bytes)
        if !connection.isConnecting { flush(connection, key) }
    }

    /// How many bytes of `send` the kernel has not taken yet.
    public func unsentBytesCount(of key: UInt64) -> Int { connections[key]?.queue.byteCount ?? 0 }

    /// Leaves what arrives in the kernel until `resumeReading`, so that the sender must wait. A
    /// connection that breaks is still read to its end.
    public func suspendReading(_ key: UInt64) { update(key) { $0.isReading = false } }

    public func resumeReading(_ key: UInt64) { update(key) { $0.isReading = true } }

    private func update(_ key: UInt64, _ change: (Connection) -> Void) {
        guard let connection = connections[key] else { return }
        change(connection)
        if !connection.isConnecting { flush(connection, key) }
    }

    /// Closes the connection once all bytes are sent. No further events follow.
    public func close(_ key: UInt64) {
        listeners[key] = nil
        guard let connection = connections[key] else { return }
        connection.isClosing = true
        if connection.isConnecting || connection.queue.isEmpty {
            connections.removeValue(forKey: key)
        }
    }

    /// Waits for events, at most for `timeout`.
    ///
    /// - Parameter body: receives the events in order; it may call this loop.
    public func wait(timeout: Duration, _ body: (UInt64, Event) -> Void) throws(SystemCallFailure) {
        try poll.wait(timeout: failed.isEmpty ? timeout : .zero, into: &ready)
        let failed = self.failed
        self.failed.removeAll()
        for key in failed { body(key, .closed) }
        for item in ready {
            if item.key == Self.signalKey {
                isInterrupted = true
            } else if let connection = connections[item.key] {
                handle(item, connection, body)
            } else if let socket = try listeners[item.key]?.socket.accept() {
                try add(Connection(socket), from: item.key)
            }
        }
    }

    /// The next `wait` finds the socket writable, and reports `connected`.
    private func add(_ connection: Connection, from listener: UInt64) throws(SystemCallFailure) {
        lastKey += 1
        connection.listener = listener
        try poll.add(connection.socket, key: lastKey, for: [.reading, .writing])
        connections[lastKey] = connection
    }

    private func handle(
        _ item: EventPoll.Ready, _ connection: Connection, _ body: (UInt64, Event) -> Void
    ) {
        if connection.isConnecting {
            guard didConnect(connection, item.key) else { return body(item.key, .closed) }
            body(item.key, .connected)
        }
        if item.isWritable, connections[item.key] != nil { flush(connection, item.key) }
        let isWanted = item.isReadable && connection.isReading
        guard isWanted || item.isBroken, connections[item.key] != nil else { return }
        guard let bytes = read(connection) else {
            connections.removeValue(forKey: item.key)
            if !connection.isClosing { body(item.key, .closed) }
            return
        }
        if !bytes.isEmpty, !connection.isClosing { body(item.key, .received(bytes)) }
    }

    private func didConnect(_ connection: Connection, _ key: UInt64) -> Bool {
        do throws(SystemCallFailure) {
            try connection.socket.finishConnecting()
        } catch {
            connections.removeValue(forKey: key)
            return false
        }
        connection.isConnecting = false
        flush(connection, key)
        return true
    }

    /// Nil if the connection has ended.
    private func read(_ connection: Connection) -> Bytes? {
        do throws(SystemCallFailure) {
            switch try connection.socket.read(into: buffer) {
            case .read(let count): return buffer.bytes(count)
            case .wouldBlock: return Bytes()
            case .ended: return nil
            }
        } catch {
            return nil
        }
    }

    private func flush(_ connection: Connection, _ key: UInt64) {
        do throws(SystemCallFailure) {
            try connection.queue.flush(to: connection.socket)
            let waits = !connection.queue.isEmpty
            var interest: EventPoll.Interest = connection.isReading ? .reading : []
            if waits { interest.insert(.writing) }
            if !waits, connection.isClosing {
                connections.removeValue(forKey: key)
            } else if interest != connection.interest {
                connection.interest = interest
                try poll.change(connection.socket, key: key, to: interest)
            }
        } catch {
            connections.removeValue(forKey: key)
            if !connection.isClosing { failed.append(key) }
        }
    }
}
