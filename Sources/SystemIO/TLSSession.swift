import Base

/// The authorities that a TLS client trusts. Reading them is slow, so its sessions share them.
public final class TLSTrust {
    fileprivate let library: OpenSSL
    fileprivate let context: OpaquePointer

    /// - Parameter file: certificates in PEM; nil for those of the system, or of `SSL_CERT_FILE`.
    public init(_ library: OpenSSL, file: String? = nil) throws(TLSFailure) {
        guard let context = library.newContext(library.clientMethod()) else {
            throw library.takeFailure()
        }
        self.library = library
        self.context = context
        let result = file.map { library.trustFile(context, $0) } ?? library.trustSystem(context)
        guard result == 1 else { throw library.takeFailure() }
    }

    deinit { library.freeContext(context) }
}

/// The client's end of a TLS connection. It works on bytes and knows no socket.
final class TLSSession {
    // Source: the macros of openssl/ssl.h.
    private static let verifyPeer: Int32 = 1
    private static let setServerName: Int32 = 55
    private static let setLowestVersion: Int32 = 123
    private static let version12 = 0x303
    private static let wantsRead: Int32 = 2
    private static let hasEnded: Int32 = 6

    private let library: OpenSSL
    private let session: OpaquePointer
    /// The session owns both.
    private let incoming: OpenSSL.Object
    private let outgoing: OpenSSL.Object
    private let buffer = ReadBuffer()
    /// Whether the server has said that nothing follows.
    private(set) var isEnded = false

    /// - Parameter host: the name or the number that the server's certificate must have.
    init(to host: String, trusting trust: TLSTrust) throws(TLSFailure) {
        guard let session = trust.library.new(trust.context) else {
            throw trust.library.takeFailure()
        }
        library = trust.library
        self.session = session
        incoming = library.newBuffer(library.memoryMethod())
        outgoing = library.newBuffer(library.memoryMethod())
        library.setBuffers(session, incoming, outgoing)
        library.setVerify(session, Self.verifyPeer, nil)
        // Source: RFC 6066 §3 — a number is no server name.
        let isNumber = SocketAddress(host: host, port: 0) != nil
        guard incoming != nil, outgoing != nil, library.expectHost(session, host) == 1,
            library.control(session, Self.setLowestVersion, Self.version12, nil) == 1,
            isNumber || library.control(session, Self.setServerName, 0, host) == 1
        else { throw library.takeFailure() }
    }

    deinit { library.free(session) }

    /// Continues the handshake. Returns false while bytes of the server are missing.
    func shakeHands() throws(TLSFailure) -> Bool { try succeeds(library.connect(session)) }

    /// - Precondition: the handshake is complete.
    func encrypt(_ bytes: Bytes) throws(TLSFailure) {
        let result = bytes.withUnsafeBytes {
            library.write(session, $0.baseAddress, Int32($0.count))
        }
        guard result == bytes.count else { throw library.takeFailure() }
    }

    /// What the server has said; nil while more of its bytes are missing.
    func takeDecrypted() throws(TLSFailure) -> Bytes? {
        let count = library.read(session, buffer.space.baseAddress, Int32(buffer.space.count))
        return try succeeds(count) ? buffer.bytes(Int(count)) : nil
    }

    /// Takes bytes from the socket.
    func receive(_ bytes: Bytes) throws(TLSFailure) {
        let count = bytes.withUnsafeBytes {
            library.writeBuffer(incoming, $0.baseAddress, Int32($0.count))
        }
        guard count == bytes.count else { throw library.takeFailure() }
    }

    /// The next bytes for the socket.
    func takeOutgoing() -> Bytes? {
        let count = library.readBuffer(
            outgoing, buffer.space.baseAddress, Int32(buffer.space.count))
        return count > 0 ? buffer.bytes(Int(count)) : nil
    }

    private func succeeds(_ result: Int32) throws(TLSFailure) -> Bool {
        if result > 0 { return true }
        let outcome = library.outcome(session, result)
        isEnded = outcome == Self.hasEnded
        if isEnded || outcome == Self.wantsRead { return false }
        let failure = library.takeFailure()
        let verdict = library.verifyResult(session)
        guard verdict != 0, let text = library.verifyText(verdict) else { throw failure }
        throw TLSFailure(description: "\(failure): \(String(cString: text))")
    }
}
