import Base
import ClientOperations
import Settings

/// The state of a client's connection that does not depend on the protocol. It is small, because
/// each frame reads it many times. The protocol's state is in an `HTTPSession` or a
/// `SocketSession`.
struct ClientConnection: Sendable {
    /// A chat's entry may wait briefly to share a write with others. Other output may not.
    enum OutputKind: Sendable { case entry, other }

    private enum OutputState: Sendable {
        /// The output is empty, or has only chat entries that may still be deferred.
        case deferrable
        /// The output has only entries, and waits for more of them: see `DeferredOutput`.
        case deferred
        /// The output is sent at the end of this iteration of the event loop.
        case urgent
    }

    /// The bytes that the socket has not sent yet.
    var backlog = SocketBacklog()
    var rate: RateLimit
    /// The bytes that are collected for one write at the end of the event loop's iteration.
    private var output = ByteWriter()
    /// The capacity to reserve for the next output.
    private var usualOutput = 0
    /// Until this time, new entries may wait for more, because output was sent just before.
    private var deferralEnd = Instant(nanoseconds: .min)
    private var outputState = OutputState.deferrable
    /// Whether the session has begun: the frame `welcome` was sent over this WebSocket.
    var isOpen = false
    /// The user and device of a WebSocket after its `hello`.
    var identity = Identity(user: UserID(0), device: DeviceID(0))
    /// When the session last showed a sign that a person is using it, such as typing.
    var lastSignAt: Instant?
    /// When to check again whether waiting pushes and requests can continue, or when a stopping
    /// node refuses a new connection that has sent nothing.
    var wakeAt: Instant?
    /// When this connection's timer fires. That may be earlier than its real deadline.
    var scheduled: Instant?

    init(_ settings: GatewaySettings) {
        rate = RateLimit(perSecond: settings.messagesPerSecond, burst: settings.messagesBurst)
    }

    // MARK: Output

    /// Adds what `body` writes to the output. Returns true if the connection must now join the list
    /// of those whose output is sent at the end of this iteration of the event loop.
    mutating func write(
        _ kind: OutputKind, at now: Instant, _ body: (inout ByteWriter) -> Void
    ) -> Bool {
        let before = output.count
        if before == 0, usualOutput > 0 { output = ByteWriter(reserving: usualOutput) }
        body(&output)
        backlog.send(output.count - before, at: now)
        guard kind == .other || output.count > DeferredOutput.bytesMaximum else {
            return before == 0
        }
        defer { outputState = .urgent }
        return before == 0 || outputState == .deferred
    }

    /// Keeps the output for later if it can wait, and returns whether it does. It never waits while
    /// the shell reports unsent bytes for the socket.
    mutating func deferOutput(at now: Instant) -> Bool {
        guard outputState == .deferrable, !output.isEmpty, now < deferralEnd, backlog.reported == 0
        else { return false }
        outputState = .deferred
        return true
    }

    /// Takes the output; nil if it is empty.
    mutating func takeOutput(at now: Instant) -> Bytes? {
        outputState = .deferrable
        guard !output.isEmpty else { return nil }
        deferralEnd = now + DeferredOutput.delayMaximum
        // Small acknowledgements and large pushes often alternate, so the reserve shrinks slowly.
        let wanted = max(output.count * 3 / 2 + Self.spareBytes, usualOutput * 3 / 4)
        usualOutput = min(wanted, Self.usualMaximum)
        return output.take()
    }

    private static let spareBytes = 64
    private static let usualMaximum = 8 << 10

    /// Whether the session is open and less than `limit` bytes wait for its socket. Mutating, so
    /// that the value is not copied.
    mutating func keepsUp(below limit: Int, at now: Instant) -> Bool {
        isOpen && backlog.bytes(at: now) < limit
    }

    /// The next deadline that does not depend on the protocol.
    func deadline(_ settings: GatewaySettings) -> Instant? {
        let stuckAt = backlog.stuckSince.map { $0 + settings.stuckSocket }
        return Instant.earliest(stuckAt, wakeAt)
    }
}
