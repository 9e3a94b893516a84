public import Base
import Glibc

/// What TLS sessions share, because reading certificates is slow. A session outlives it.
final class TLSContext {
    // Source: the macros of openssl/ssl.h.
    private static let setMode: Int32 = 33
    private static let releaseIdleBuffers = 0x10
    private static let setSessionCache: Int32 = 44
    private static let setLowestVersion: Int32 = 123
    private static let version12 = 0x303

    let library: OpenSSL
    let object: OpaquePointer

    init(_ library: OpenSSL) throws(TLSFailure) {
        guard let object = library.newContext(library.method()) else { throw library.takeFailure() }
        self.library = library
        self.object = object
        // These two return modes and cannot fail. Clients resume with tickets, which need no cache.
        _ = library.controlContext(object, Self.setMode, Self.releaseIdleBuffers, nil)
        _ = library.controlContext(object, Self.setSessionCache, 0, nil)
        try expect(
            library.controlContext(object, Self.setLowestVersion, Self.version12, nil), "TLS")
    }

    deinit { library.freeContext(object) }

    fileprivate func expect(_ result: some BinaryInteger, _ failure: String) throws(TLSFailure) {
        guard result == 1 else { throw library.takeFailure(failure) }
    }
}

/// The authorities that a TLS client trusts. They never change, so OpenSSL lets threads share them.
public struct TLSTrust: @unchecked Sendable {
    let context: TLSContext

    /// - Parameter file: certificates in PEM; nil for those of the system, or of `SSL_CERT_FILE`.
    public init(_ library: OpenSSL, file: String? = nil) throws(TLSFailure) {
        let context = try TLSContext(library)
        try context.expect(
            file.map { library.trustFile(context.object, $0) }
                ?? library.trustSystem(context.object),
            "cannot read authorities in PEM from \(file ?? "the system")")
        self.context = context
    }
}

/// The certificate and the key of a TLS server.
public struct TLSIdentity {
    private static let pem: Int32 = 1
    private static let noPassphrase: StaticString = ""

    let context: TLSContext
    /// The end of the server's certificate.
    public let expires: WallTime

    /// - Parameter certificate: a file with the server's certificate, then the intermediate ones.
    public init(_ library: OpenSSL, certificate: String, key: String) throws(TLSFailure) {
        context = try TLSContext(library)
        // OpenSSL would otherwise ask at the terminal, and wait.
        library.setPassphrase(context.object, Self.noPassphrase.utf8Start)
        try context.expect(
            library.useKey(context.object, key, Self.pem),
            "cannot read a key in PEM without a passphrase from \(key)")
        try context.expect(
            library.useCertificates(context.object, certificate),
            "cannot read certificates in PEM from \(certificate)")
        try context.expect(
            library.checkKey(context.object), "\(key) is not the key of \(certificate)")
        var end = tm()
        try context.expect(
            library.splitTime(library.notAfter(library.certificate(context.object)), &end),
            "cannot read when \(certificate) ends")
        expires = WallTime(milliseconds: Int64(timegm(&end)) * 1_000)
    }
}
