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
    private static let wantsRead: Int32 = 2
    private static let hasEnded: Int32 = 6
    /// Source: X509_V_ERR_CERT_NOT_YET_VALID and X509_V_ERR_CERT_HAS_EXPIRED in openssl/x509_vfy.h.
    private static let verdictsOnDates = [9, 10]
    /// OpenSSL's buffers never shrink, so they get one record at a time.
    private static let recordBytes = 16 << 10

    private let library: OpenSSL
    private let session: OpaquePointer
    /// Kept alive here, because OpenSSL has a pointer to the keys.
    private var keys: SessionKeys?
    private var unsent = ByteWriter()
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

    public func send(_ plain: Bytes) { unsent.writeRaw(plain) }

    /// Tells the other side that nothing follows what was sent. Further calls do nothing.
    public func end() { if ending == .none { ending = .wanted } }

    /// Takes bytes from the socket, and returns the plain text that they complete.
    public func receive(_ bytes: Bytes, using buffer: borrowing ReadBuffer) throws(TLSFailure)
        -> Bytes
    {
        let buffers = try attachBuffers(of: buffer)
        defer { detach(buffers, of: buffer) }

        var plain = ByteWriter()
        for start in stride(from: 0, to: bytes.count, by: Self.recordBytes) where !isEnded {
            try write(bytes, from: start, to: buffers.incoming, with: library.writeBuffer)
            while true {
                let count = library.read(
                    session, buffer.space.baseAddress, Int32(buffer.space.count))
                guard try succeeds(count) else { break }
                plain.writeRaw(UnsafeRawBufferPointer(rebasing: buffer.space[..<Int(count)]))
            }
        }
        return plain.take()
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
        let plain = unsent.take()
        for start in stride(from: 0, to: plain.count, by: Self.recordBytes) {
            if start > 0 { collect(from: buffers, using: buffer) }
            try write(plain, from: start, to: session, with: library.write)
        }
        if ending == .wanted {
            ending = .sent
            guard library.end(session) >= 0 else { throw library.takeFailure() }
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

    private func write(
        _ bytes: Bytes, from start: Int, to target: OpenSSL.Object,
        with call: (OpenSSL.Object, UnsafeRawPointer?, Int32) -> Int32
    ) throws(TLSFailure) {
        let count = Int32(min(Self.recordBytes, bytes.count - start))
        let result = bytes.withUnsafeBytes {
            call(target, $0.baseAddress?.advanced(by: start), count)
        }
        guard result == count else { throw library.takeFailure() }
    }

    /// Takes OpenSSL's output from `buffers`, and appends it to `encrypted`.
    private func collect(from buffers: TLSBuffers.Pair, using buffer: borrowing ReadBuffer) {
        while true {
            let count = library.readBuffer(
                buffers.outgoing, buffer.space.baseAddress, Int32(buffer.space.count))
            guard count > 0 else { return }
            encrypted.writeRaw(UnsafeRawBufferPointer(rebasing: buffer.space[..<Int(count)]))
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
