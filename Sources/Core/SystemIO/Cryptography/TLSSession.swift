public import Base

/// One end of a TLS connection. It works on bytes and knows no socket.
///
/// Call `takeOutgoing` after each `send`, `receive` and `end`, or after several of them. One thread
/// at a time may use a session, each with its own `ReadBuffer`.
public final class TLSSession {
    /// Whether this side's closing alert (close_notify) has been asked for by `end`, or was already
    /// written.
    private enum Ending { case none, wanted, sent }

    /// A client's first byte (RFC 8446 §5.1).
    public static let firstByte: UInt8 = 22

    // Source: the macros of openssl/ssl.h.
    private static let verifyPeer: Int32 = 1
    private static let setServerName: Int32 = 55
    private static let clearMode: Int32 = 78
    private static let wantsRead: Int32 = 2
    private static let hasEnded: Int32 = 6
    /// Source: X509_V_ERR_CERT_NOT_YET_VALID and X509_V_ERR_CERT_HAS_EXPIRED in openssl/x509_vfy.h.
    private static let verdictsOnDates = [9, 10]
    /// The most plain text in one record (RFC 8446 §5.1).
    private static let recordBytes = 16 << 10
    /// At least what a record adds to its plain text, with every cipher that is allowed here.
    private static let recordOverheadBytes = 32

    private let library: OpenSSL
    private let session: OpaquePointer
    /// Kept alive here, because OpenSSL has a pointer to the keys.
    private var keys: SessionKeys?
    /// The pieces of plain text that wait for encryption. None is empty.
    private var unsent: [Bytes] = []
    /// What OpenSSL has written since the last `takeOutgoing`.
    private var encrypted = ByteWriter()
    /// Whether `takeOutgoing` has found the handshake complete.
    public private(set) var isEstablished = false
    private var ending = Ending.none
    /// Whether the other side has said that nothing follows.
    public private(set) var isEnded = false

    private init(_ context: TLSContext) throws(TLSFailure) {
        guard let session = context.library.new(context.object) else {
            throw context.library.takeFailure()
        }
        library = context.library
        self.session = session
    }

    /// The end of a server with a certificate.
    ///
    /// - Parameter tickets: for TLS 1.3. Sessions of TLS 1.2 get no ticket.
    public convenience init(
        as identity: TLSIdentity, tickets: TLSTicketKeys = .ofThisProcess
    ) throws(TLSFailure) {
        try self.init(identity.context)
        library.beServer(session)
        keys = try SessionKeys(key: nil, tickets: tickets, in: session, library)
    }

    /// The end of a server that accepts clients with `key`, and shows all others its certificate,
    /// if it has one.
    public convenience init(
        accepting key: TLSKey, orAs identity: TLSIdentity?, tickets: TLSTicketKeys = .ofThisProcess
    ) throws(TLSFailure) {
        try self.init(identity?.context ?? key.context)
        library.beServer(session)
        keys = try SessionKeys(key: key, tickets: tickets, in: session, library)
        try KeyCalls.loaded.get().acceptKey(in: session)
    }

    /// The end of a client that talks only to a server with the same key.
    public convenience init(offering key: TLSKey) throws(TLSFailure) {
        try self.init(key.context)
        library.beClient(session)
        // A server may ignore the key and show a certificate. Without this check any certificate
        // would do. With it none does, because the key's context trusts no authority.
        library.setVerify(session, Self.verifyPeer, nil)
        keys = try SessionKeys(key: key, tickets: nil, in: session, library)
        try KeyCalls.loaded.get().offerKey(in: session)
    }

    /// The end of a client that verifies the server's certificate.
    ///
    /// - Parameter host: the name or the IP address that the server's certificate must have.
    public convenience init(to host: String, trusting trust: TLSTrust) throws(TLSFailure) {
        try self.init(trust.context)
        library.beClient(session)
        library.setVerify(session, Self.verifyPeer, nil)
        // Source: RFC 6066 §3 — an IP address must not be sent as a server name.
        let isNumber = SocketAddress(host: host, port: 0) != nil
        guard library.expectHost(session, host) == 1,
            isNumber || library.control(session, Self.setServerName, 0, host) == 1
        else { throw library.takeFailure() }
    }

    deinit { library.free(session) }

    /// Whether plain text waits for the handshake or for `takeOutgoing`.
    public var hasUnsent: Bool { !unsent.isEmpty }

    public func send(_ plain: Bytes) { if !plain.isEmpty { unsent.append(plain) } }

    /// Lets OpenSSL keep this session's two record buffers, which take 33 kB. Otherwise it
    /// allocates and frees them for each record, which suits only sessions that are mostly idle.
    public func keepRecordBuffers() {
        // The call returns the remaining modes, and cannot fail.
        _ = library.control(session, Self.clearMode, TLSContext.releaseIdleBuffers, nil)
    }

    /// Tells the other side that nothing follows what was sent. Further calls do nothing.
    public func end() { if ending == .none { ending = .wanted } }

    /// Takes bytes from the socket, and returns the plain text that they complete.
    public func receive(_ bytes: Bytes, using buffer: borrowing ReadBuffer) throws(TLSFailure)
        -> Bytes
    {
        guard !isEnded, !bytes.isEmpty else { return Bytes() }
        let buffers: TLSBuffers.Pair = try attachBuffers(of: buffer)
        defer { detach(buffers, of: buffer) }

        let taken: Int32 = bytes.withUnsafeBytes {
            library.writeBuffer(buffers.incoming, $0.baseAddress, Int32($0.count))
        }
        guard Int(taken) == bytes.count else { throw library.takeFailure() }
        return try readPlainText(from: buffers, through: buffer.space)
    }

    /// The same for the first `count` bytes of `buffer`, where a socket's read has put them.
    func receive(first count: Int, of buffer: borrowing ReadBuffer) throws(TLSFailure) -> Bytes {
        guard !isEnded, count > 0 else { return Bytes() }
        let buffers: TLSBuffers.Pair = try attachBuffers(of: buffer)
        defer { detach(buffers, of: buffer) }

        let space: UnsafeMutableRawBufferPointer = buffer.space
        let taken: Int32 = library.writeBuffer(buffers.incoming, space.baseAddress, Int32(count))
        guard Int(taken) == count else { throw library.takeFailure() }
        return try readPlainText(from: buffers, through: space)
    }

    /// The bytes for the socket.
    public func takeOutgoing(using buffer: borrowing ReadBuffer) throws(TLSFailure) -> Bytes {
        if !isEstablished || hasUnsent || ending == .wanted { try encrypt(using: buffer) }
        return encrypted.take()
    }

    /// After a failure: the alert that tells the other side why (RFC 8446 §6.2).
    public func takeAlert() -> Bytes { encrypted.take() }

    /// The server's certificate and those above it, as far as the client has found them.
    var verifiedPath: [TLSCertificate] {
        guard let chain = library.verifiedChain(session) else { return [] }
        return (0..<library.listCount(chain)).compactMap { index in
            library.copyCertificate(library.listElement(chain, index)).flatMap {
                TLSCertificate(library, owning: $0)
            }
        }
    }

    private func encrypt(using buffer: borrowing ReadBuffer) throws(TLSFailure) {
        let buffers = try attachBuffers(of: buffer)
        defer { detach(buffers, of: buffer) }

        if !isEstablished { isEstablished = try succeeds(library.shakeHands(session)) }
        guard isEstablished else { return }
        if hasUnsent { try writeUnsent(to: buffers, using: buffer) }
        if ending == .wanted {
            ending = .sent
            guard library.end(session) >= 0 else { throw library.takeFailure() }
        }
    }

    /// Decrypts all complete records. They are gathered in `space`, so that the result usually
    /// takes one allocation.
    private func readPlainText(
        from buffers: TLSBuffers.Pair, through space: UnsafeMutableRawBufferPointer
    ) throws(TLSFailure) -> Bytes {
        var plain = ByteWriter()
        var filled: Int = 0
        while true {
            let count: Int32 = library.read(
                session, space.baseAddress?.advanced(by: filled), Int32(space.count - filled))
            guard try succeeds(count) else { break }
            filled += Int(count)
            if filled == space.count {
                plain.writeRaw(UnsafeRawBufferPointer(space))
                filled = 0
            } else if library.bufferedBytes(buffers.incoming) == 0 {
                // OpenSSL does not read ahead, and the whole record has fitted. So it holds no more
                // plain text, and a further read would only allocate a record buffer and fail.
                break
            }
        }
        if filled > 0 { plain.writeRaw(UnsafeRawBufferPointer(rebasing: space[..<filled])) }
        return plain.take()
    }

    /// Encrypts the pieces into as few records as possible. Each record is gathered in `buffer`.
    /// OpenSSL's output buffer never shrinks, so it is emptied between records.
    private func writeUnsent(to buffers: TLSBuffers.Pair, using buffer: borrowing ReadBuffer)
        throws(TLSFailure)
    {
        defer { unsent.removeAll(keepingCapacity: true) }
        let space: UnsafeMutableRawBufferPointer = buffer.space
        let limit: Int = min(Self.recordBytes, space.count)
        var left: Int = unsent.reduce(0) { $0 + $1.count }
        encrypted.expect(left + (left / limit + 1) * Self.recordOverheadBytes)
        var filled: Int = 0
        for piece in unsent {
            var start: Int = 0
            while start < piece.count {
                let count: Int = min(piece.count - start, limit - filled)
                let target = UnsafeMutableRawBufferPointer(rebasing: space[filled...])
                piece.slice(start..<start + count).withUnsafeBytes { target.copyMemory(from: $0) }
                start += count
                filled += count
                left -= count
                guard filled == limit || left == 0 else { continue }
                let taken: Int32 = library.write(session, space.baseAddress, Int32(filled))
                guard Int(taken) == filled else { throw library.takeFailure() }
                if left > 0 { collect(from: buffers, using: buffer) }
                filled = 0
            }
        }
    }

    /// Lends this session the two OpenSSL buffers for encrypted bytes, which all sessions of a
    /// thread share. `detach` takes them back.
    private func attachBuffers(of buffer: borrowing ReadBuffer) throws(TLSFailure)
        -> TLSBuffers.Pair
    {
        let buffers = try buffer.tls.pair(of: library)
        // The session releases a buffer when it gets another one.
        guard library.retainBuffer(buffers.incoming) == 1,
            library.retainBuffer(buffers.outgoing) == 1
        else { throw library.takeFailure() }
        library.setIncoming(session, buffers.incoming)
        library.setOutgoing(session, buffers.outgoing)
        return buffers
    }

    /// Empties both buffers, so that no byte reaches the next session. OpenSSL keeps an incomplete
    /// record itself, so input is left over only after the end or a failure.
    private func detach(_ buffers: TLSBuffers.Pair, of buffer: borrowing ReadBuffer) {
        library.setIncoming(session, nil)
        library.setOutgoing(session, nil)
        collect(from: buffers, using: buffer)
        let space = buffer.space
        while library.readBuffer(buffers.incoming, space.baseAddress, Int32(space.count)) > 0 {}
    }

    /// Takes OpenSSL's output from `buffers`, and appends it to `encrypted`.
    private func collect(from buffers: TLSBuffers.Pair, using buffer: borrowing ReadBuffer) {
        while true {
            let count = library.readBuffer(
                buffers.outgoing, buffer.space.baseAddress, Int32(buffer.space.count))
            guard count > 0 else { return }
            encrypted.writeRaw(UnsafeRawBufferPointer(rebasing: buffer.space[..<Int(count)]))
            if Int(count) < buffer.space.count { return }
        }
    }

    /// Interprets the result of an OpenSSL call. Returns false if the call needs more input, or if
    /// the other side has ended the session. Throws for any other failure.
    private func succeeds(_ result: Int32) throws(TLSFailure) -> Bool {
        if result > 0 { return true }
        let outcome = library.outcome(session, result)
        isEnded = outcome == Self.hasEnded
        if isEnded || outcome == Self.wantsRead { return false }
        let isWrongKey = keys?.key != nil && !isEstablished && library.suggestsWrongKey
        var failure = library.takeFailure()
        failure.isWrongKey = isWrongKey
        let verdict = library.verifyResult(session)
        guard verdict != 0, let text = library.verifyText(verdict) else { throw failure }
        let dependsOnClock = Self.verdictsOnDates.contains(verdict)
        let remark = dependsOnClock ? " by this machine's clock" : ""
        throw TLSFailure(
            description: "\(failure): \(String(cString: text))\(remark)",
            dependsOnClock: dependsOnClock)
    }
}
