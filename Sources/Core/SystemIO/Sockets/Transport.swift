public import Base

/// A socket with its TLS session, if it has one, and the bytes that wait to be written.
///
/// One thread at a time owns it. A thread that posts it to a `Mailbox` must not use it until it
/// has come back the same way; the compiler cannot check that.
public final class Transport: @unchecked Sendable {
    public let socket: StreamSocket
    /// Set it before the first `append`.
    public var tls: TLSSession?
    /// The bytes for the socket, already encrypted if there is TLS.
    private var queue = SendQueue()
    /// Whether `flush` has written anything.
    public private(set) var hasWritten = false

    public init(_ socket: consuming StreamSocket) { self.socket = socket }

    /// After `flush`: how many bytes the kernel has not accepted.
    public var queuedBytes: Int { queue.byteCount }

    /// Whether bytes wait for `flush`, for the kernel or for the end of the handshake.
    public var hasUnsent: Bool { !queue.isEmpty || tls?.hasUnsent == true }

    public var isInHandshake: Bool { tls?.isEstablished == false }

    public func append(_ bytes: Bytes) {
        if let tls { tls.send(bytes) } else { queue.append(bytes) }
    }

    /// The plain text that these bytes from the socket complete. With TLS, call `flush` afterwards.
    public func decrypt(_ bytes: Bytes) throws(TLSFailure) -> Bytes {
        guard let tls else { return bytes }
        do throws(TLSFailure) {
            return try tls.receive(bytes)
        } catch {
            sendAlert(tls.takeAlert())
            throw error
        }
    }

    /// The same for the first `count` bytes of `buffer`, where a read of the socket has put them.
    public func decrypt(first count: Int, of buffer: borrowing ReadBuffer) throws(TLSFailure)
        -> Bytes
    {
        guard let tls else { return buffer.bytes(count) }
        do throws(TLSFailure) {
            return try tls.receive(first: count, of: buffer)
        } catch {
            sendAlert(tls.takeAlert())
            throw error
        }
    }

    /// Encrypts what waits, and writes until the kernel accepts no more.
    ///
    /// - Parameter isLast: whether the caller ends the stream next, with `endWriting`. The kernel
    ///   then sends the last bytes and the end together.
    /// - Returns: the number of bytes written.
    /// - Throws: a `TLSFailure` or a `SystemCallFailure`.
    @discardableResult
    public func flush(isLast: Bool = false) throws -> Int {
        if let tls { queue.append(try tls.takeOutgoing()) }
        // These bytes are not the last if plain text still waits for the handshake.
        let count = try queue.flush(to: socket, isLast: isLast && tls?.hasUnsent != true)
        if count > 0 { hasWritten = true }
        return count
    }

    /// The caller closes the connection next, so the alert gets one try.
    private func sendAlert(_ alert: Bytes) {
        queue.append(alert)
        do throws(SystemCallFailure) {
            try queue.flush(to: socket)
        } catch {
            // The other side has left. The caller reports the failure of TLS, which came first.
            return
        }
    }
}
