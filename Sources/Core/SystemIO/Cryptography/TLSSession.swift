public import Base

/// One end of a TLS connection. It works on bytes and knows no socket.
///
/// Call `takeOutgoing` after each `send`, `receive` and `end`, or after several of them. One thread
/// at a time may use a session.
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
    private let encrypted: EncryptedBytes = EncryptedBytes()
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
        try encrypted.attach(to: session, library)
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
    public func receive(_ bytes: Bytes) throws(TLSFailure) -> Bytes {
        try bytes.withUnsafeBytes { decrypt($0) }.get()
    }

    /// The same for the first `count` bytes of `buffer`, where a socket's read has put them.
    func receive(first count: Int, of buffer: borrowing ReadBuffer) throws(TLSFailure) -> Bytes {
        try buffer.withBytes(count) { decrypt($0) }.get()
    }

    /// The bytes for the socket.
    public func takeOutgoing() throws(TLSFailure) -> Bytes {
        if !isEstablished || hasUnsent || ending == .wanted { try encrypt() }
        return encrypted.written.take()
    }

    /// After a failure: the alert that tells the other side why (RFC 8446 §6.2).
    public func takeAlert() -> Bytes { encrypted.written.take() }

    /// The server's certificate and those above it, as far as the client has found them.
    var verifiedPath: [TLSCertificate] {
        guard let chain = library.verifiedChain(session) else { return [] }
        return (0..<library.listCount(chain)).compactMap { index in
            library.copyCertificate(library.listElement(chain, index)).flatMap {
                TLSCertificate(library, owning: $0)
            }
        }
    }

    private func encrypt() throws(TLSFailure) {
        if !isEstablished { isEstablished = try succeeds(library.shakeHands(session)) }
        guard isEstablished else { return }
        if hasUnsent { try writeUnsent() }
        if ending == .wanted {
            ending = .sent
            guard library.end(session) >= 0 else { throw library.takeFailure() }
        }
    }

    /// OpenSSL keeps an incomplete record itself, so input is left over only after the end or a
    /// failure. Such input is dropped.
    private func decrypt(_ bytes: UnsafeRawBufferPointer) -> Result<Bytes, TLSFailure> {
        guard !isEnded, !bytes.isEmpty else { return .success(Bytes()) }
        encrypted.unread = bytes
        defer { encrypted.unread = UnsafeRawBufferPointer(start: nil, count: 0) }
        return Result { () throws(TLSFailure) in try readPlainText() }
    }

    private func readPlainText() throws(TLSFailure) -> Bytes {
        // Plain text is shorter than its records. But an earlier call may have brought the
        // beginning of the first record. Long reads usually begin so, and get room for it at once.
        let unreadCount: Int = encrypted.unread.count
        let room: Int = unreadCount + (unreadCount > Self.recordBytes ? Self.recordBytes : 0)
        var plain: [UInt8] = [UInt8](repeating: 0, count: room)
        var filled: Int = 0
        // OpenSSL does not read ahead. So it holds further plain text only if `plain` is full.
        while !encrypted.unread.isEmpty || filled == plain.count {
            if filled == plain.count { plain += repeatElement(0, count: Self.recordBytes) }
            let count: Int32 = plain.withUnsafeMutableBytes {
                library.read(
                    session, $0.baseAddress?.advanced(by: filled), Int32($0.count - filled))
            }
            guard try succeeds(count) else { break }
            filled += Int(count)
        }
        // Callers bound their buffers by `count`, not by capacity. So a few bytes must not keep a
        // large array alive.
        let text: Bytes = Bytes(plain).slice(0..<filled)
        return plain.capacity > 2 * filled + 64 ? text.detached() : text
    }

    /// Encrypts the pieces together, so that they take as few records as possible.
    private func writeUnsent() throws(TLSFailure) {
        var plain: Bytes = unsent[0]
        if unsent.count > 1 {
            var joined: ByteWriter = ByteWriter(reserving: unsent.reduce(0) { $0 + $1.count })
            for piece in unsent { joined.writeRaw(piece) }
            plain = joined.take()
        }
        unsent.removeAll(keepingCapacity: true)
        let recordsCount: Int = plain.count / Self.recordBytes + 1
        encrypted.written.expect(plain.count + recordsCount * Self.recordOverheadBytes)
        // SSL_write takes its length as an Int32, which a whole backlog could exceed.
        for start in stride(from: 0, to: plain.count, by: Self.recordBytes) {
            let record: Bytes = plain.slice(start..<min(start + Self.recordBytes, plain.count))
            let taken: Int32 = record.withUnsafeBytes {
                library.write(session, $0.baseAddress, Int32($0.count))
            }
            guard Int(taken) == record.count else { throw library.takeFailure() }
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
