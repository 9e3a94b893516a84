/// OpenSSL's `SSL_CTX`, which TLS sessions share because reading certificates is slow. A session
/// may outlive this object.
final class TLSContext {
    // Source: the macros of openssl/ssl.h.
    private static let setMode: Int32 = 33
    static let releaseIdleBuffers = 0x10
    private static let setSessionCache: Int32 = 44
    private static let setLowestVersion: Int32 = 123
    private static let version12 = 0x303
    private static let version13 = 0x304
    private static let setGroups: Int32 = 92

    let library: OpenSSL
    let object: OpaquePointer

    init(_ library: OpenSSL) throws(TLSFailure) {
        guard let object = library.newContext(library.method()) else { throw library.takeFailure() }
        self.library = library
        self.object = object
        // These two calls return the modes and cannot fail. The session cache is off, because
        // clients resume with tickets.
        _ = library.controlContext(object, Self.setMode, Self.releaseIdleBuffers, nil)
        _ = library.controlContext(object, Self.setSessionCache, 0, nil)
        try expect(
            library.controlContext(object, Self.setLowestVersion, Self.version12, nil), "TLS")
    }

    deinit { library.freeContext(object) }

    /// Fixes all that the system's settings could choose for a handshake with a `TLSKey`.
    func allowOnlyPreSharedKeys() throws(TLSFailure) {
        try expect(
            library.controlContext(object, Self.setLowestVersion, Self.version13, nil), "TLS")
        // OpenSSL binds the key to SHA-256. A server with a certificate would choose a suite with
        // SHA-384 if it could, and then ignore the key.
        try expect(library.setSuites(object, "TLS_AES_128_GCM_SHA256"), "TLS")
        // With P-384, which some systems prefer, a handshake costs ten times as much.
        let result = "X25519".withCString {
            library.controlContext(object, Self.setGroups, 0, OpaquePointer($0))
        }
        try expect(result, "TLS")
        try expect(library.setTicketsCount(object, 0), "TLS")
    }

    fileprivate func expect(_ result: some BinaryInteger, _ failure: String) throws(TLSFailure) {
        guard result == 1 else { throw library.takeFailure(failure) }
    }
}

/// The authorities that a TLS client trusts. They never change, so OpenSSL lets threads share them.
public struct TLSTrust: @unchecked Sendable {
    /// Source: X509_V_FLAG_PARTIAL_CHAIN in openssl/x509_vfy.h.
    private static let trustsIntermediates: UInt = 0x8_0000

    let context: TLSContext
    /// Empty for the system's authorities.
    public let certificates: [TLSCertificate]

    /// - Parameter file: certificates in PEM; nil for those of the system, or of `SSL_CERT_FILE`.
    public init(_ library: OpenSSL, file: String? = nil) throws(TLSFailure) {
        let failure = "cannot read authorities in PEM from \(file ?? "the system")"
        if let file {
            try self.init(library, only: TLSCertificate.all(in: file, library, failure: failure))
        } else {
            try self.init(library, only: [])
            try context.expect(library.trustSystem(context.object), failure)
        }
    }

    /// Trusts each of `certificates`, even if it is not a root.
    public init(_ library: OpenSSL, only certificates: [TLSCertificate]) throws(TLSFailure) {
        context = try TLSContext(library)
        self.certificates = certificates
        let store = library.store(context.object)
        for certificate in certificates {
            try context.expect(library.addToStore(store, certificate.object), "TLS")
        }
        if !certificates.isEmpty {
            try context.expect(library.setStoreFlags(store, Self.trustsIntermediates), "TLS")
        }
    }
}

/// The certificate and the key of a TLS server. They never change, so threads may share them.
public struct TLSIdentity: @unchecked Sendable {
    /// Source: SSL_CTRL_CHAIN_CERT in openssl/ssl.h.
    private static let addToChain: Int32 = 89
    /// For TLS 1.2: forward secrecy and authenticated encryption (RFC 9325 §4.1, §4.2).
    private static let ciphers = "ECDHE+AESGCM:ECDHE+CHACHA20"

    let context: TLSContext
    /// The server's certificate, then the intermediate ones.
    public let certificates: [TLSCertificate]

    /// - Parameter certificate: a file with the server's certificate, then the intermediate ones.
    public init(_ library: OpenSSL, certificate: String, key: String) throws(TLSFailure) {
        context = try TLSContext(library)
        try context.expect(library.setCiphers(context.object, Self.ciphers), "TLS")
        // Lets clients resume their TLS sessions with tickets.
        guard try TicketCalls.loaded.get().install(in: context.object) else {
            throw library.takeFailure()
        }
        try Self.useKey(in: key, for: context)
        let failure = "cannot read certificates in PEM from \(certificate)"
        certificates = try TLSCertificate.all(in: certificate, library, failure: failure)
        try context.expect(library.useCertificate(context.object, certificates[0].object), failure)
        for next in certificates.dropFirst() {
            try context.expect(
                library.controlContext(context.object, Self.addToChain, 1, next.object), failure)
        }
        guard library.checkKey(context.object) == 1 else {
            library.clearErrors()
            let place = certificates.count > 1 ? "the first certificate in " : ""
            throw TLSFailure(description: "\(key) is not the key of \(place)\(certificate)")
        }
    }

    private static func useKey(in path: String, for context: TLSContext) throws(TLSFailure) {
        let library = context.library
        let failure = "cannot read a key in PEM without a passphrase from \(path)"
        let blocks = try PEMFile(path, failure: failure).blocks
        guard let block = blocks.first(where: { $0.label.hasSuffix("PRIVATE KEY") }) else {
            throw TLSFailure(description: "\(failure): it has no line -----BEGIN PRIVATE KEY-----")
        }
        guard let key = library.decode(block, with: library.readKey) else {
            library.clearErrors()
            let cause =
                block.isEncrypted ? "it has one: remove it with openssl pkey" : "it is damaged"
            throw TLSFailure(description: "\(failure): \(cause)")
        }
        defer { library.freeKey(key) }
        try context.expect(library.useKey(context.object, key), failure)
    }
}
