import Glibc

/// Why TLS is not possible, or a connection has failed.
public struct TLSFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String
    /// A file does not exist.
    public var isMissing = false
    /// A certificate is not valid yet or has expired, by this machine's clock.
    public var dependsOnClock = false
    /// The two sides have different secrets for their `TLSKey`.
    public var isWrongKey = false
}

/// The calls of the system's OpenSSL 3 or 4, which is loaded at run time.
///
/// Each function is a property here, and `init` shows its name in C.
public struct OpenSSL: Sendable {
    typealias Object = OpaquePointer?
    typealias Decoder = @convention(c) (Object, Object, Object, UnsafeRawPointer) -> Object

    /// Source: OPENSSL_INIT_NO_ATEXIT in openssl/crypto.h.
    private static let noCleanupAtExit: UInt64 = 0x8_0000
    private static let noPassphrase: StaticString = ""
    /// Source: ERR_REASON_MASK in openssl/err.h.
    private static let reasonMask: UInt = 0x7F_FFFF
    /// What a wrong pre-shared key causes. The server finds that the "binder does not verify". The
    /// client gets the alert illegal_parameter or decrypt_error, by the server's version.
    ///
    /// Source: openssl/sslerr.h; RFC 8446 §6.2.
    private static let reasonsOfWrongKey: [UInt] = [253, 1_047, 1_051]

    let method: @convention(c) () -> Object
    let newContext: @convention(c) (Object) -> Object
    let freeContext: @convention(c) (Object) -> Void
    let controlContext: @convention(c) (Object, Int32, Int, Object) -> Int
    let setCiphers: @convention(c) (Object, UnsafePointer<CChar>) -> Int32
    let setSuites: @convention(c) (Object, UnsafePointer<CChar>) -> Int32
    let setTicketsCount: @convention(c) (Object, Int) -> Int32
    let useCertificate: @convention(c) (Object, Object) -> Int32
    let useKey: @convention(c) (Object, Object) -> Int32
    let checkKey: @convention(c) (Object) -> Int32
    let trustSystem: @convention(c) (Object) -> Int32
    let store: @convention(c) (Object) -> Object
    let addToStore: @convention(c) (Object, Object) -> Int32
    let setStoreFlags: @convention(c) (Object, UInt) -> Int32
    let readKey: Decoder
    let freeKey: @convention(c) (Object) -> Void
    let readCertificate: Decoder
    let copyCertificate: @convention(c) (Object) -> Object
    let freeCertificate: @convention(c) (Object) -> Void
    let compareCertificates: @convention(c) (Object, Object) -> Int32
    let checkIssued: @convention(c) (Object, Object) -> Int32
    let checkSignature: @convention(c) (Object, Object) -> Int32
    let publicKey: @convention(c) (Object) -> Object
    let subject: @convention(c) (Object) -> Object
    let nameText: @convention(c) (Object, UnsafeMutablePointer<UInt8>, Int32) -> Object
    let notBefore: @convention(c) (Object) -> Object
    let notAfter: @convention(c) (Object) -> Object
    let splitTime: @convention(c) (Object, UnsafeMutablePointer<tm>) -> Int32
    let verifiedChain: @convention(c) (Object) -> Object
    let listCount: @convention(c) (Object) -> Int32
    let listElement: @convention(c) (Object, Int32) -> Object
    let new: @convention(c) (Object) -> Object
    let free: @convention(c) (Object) -> Void
    let control: @convention(c) (Object, Int32, Int, UnsafePointer<CChar>?) -> Int
    let setVerify: @convention(c) (Object, Int32, Object) -> Void
    let expectHost: @convention(c) (Object, UnsafePointer<CChar>) -> Int32
    let beClient: @convention(c) (Object) -> Void
    let beServer: @convention(c) (Object) -> Void
    let shakeHands: @convention(c) (Object) -> Int32
    let end: @convention(c) (Object) -> Int32
    let read: @convention(c) (Object, UnsafeMutableRawPointer?, Int32) -> Int32
    let write: @convention(c) (Object, UnsafeRawPointer?, Int32) -> Int32
    let outcome: @convention(c) (Object, Int32) -> Int32
    let verifyResult: @convention(c) (Object) -> Int
    let verifyText: @convention(c) (Int) -> UnsafePointer<CChar>?
    let memoryMethod: @convention(c) () -> Object
    let newBIO: @convention(c) (Object) -> Object
    let freeBuffer: @convention(c) (Object) -> Int32
    let writeBuffer: @convention(c) (Object, UnsafeRawPointer?, Int32) -> Int32
    let clearErrors: @convention(c) () -> Void
    private let firstError: @convention(c) () -> UInt
    private let nextError: @convention(c) () -> UInt
    private let errorText: @convention(c) (UInt) -> UnsafePointer<CChar>?

    /// The major version, chosen once because libssl and libcrypto must match. Version 3 comes
    /// first: if libcurl uses that version, this program must initialize it before libcurl does, to
    /// turn off its cleanup at exit.
    private static let version = [3, 4].first { SharedLibrary("libssl.so.\($0)") != nil } ?? 3
    public static let libraryName = "libssl.so.\(version)"
    public static let cryptoLibraryName = "libcrypto.so.\(version)"

    /// The library stays loaded until the process ends.
    public init(library name: String = OpenSSL.libraryName) throws(TLSFailure) {
        let find = try Symbols(of: name)
        method = try find("TLS_method")
        newContext = try find("SSL_CTX_new")
        freeContext = try find("SSL_CTX_free")
        controlContext = try find("SSL_CTX_ctrl")
        setCiphers = try find("SSL_CTX_set_cipher_list")
        setSuites = try find("SSL_CTX_set_ciphersuites")
        setTicketsCount = try find("SSL_CTX_set_num_tickets")
        useCertificate = try find("SSL_CTX_use_certificate")
        useKey = try find("SSL_CTX_use_PrivateKey")
        checkKey = try find("SSL_CTX_check_private_key")
        trustSystem = try find("SSL_CTX_set_default_verify_paths")
        store = try find("SSL_CTX_get_cert_store")
        addToStore = try find("X509_STORE_add_cert")
        setStoreFlags = try find("X509_STORE_set_flags")
        readKey = try find("PEM_read_bio_PrivateKey")
        freeKey = try find("EVP_PKEY_free")
        readCertificate = try find("PEM_read_bio_X509_AUX")
        copyCertificate = try find("X509_dup")
        freeCertificate = try find("X509_free")
        compareCertificates = try find("X509_cmp")
        checkIssued = try find("X509_check_issued")
        checkSignature = try find("X509_verify")
        publicKey = try find("X509_get0_pubkey")
        subject = try find("X509_get_subject_name")
        nameText = try find("X509_NAME_oneline")
        notBefore = try find("X509_get0_notBefore")
        notAfter = try find("X509_get0_notAfter")
        splitTime = try find("ASN1_TIME_to_tm")
        verifiedChain = try find("SSL_get0_verified_chain")
        listCount = try find("OPENSSL_sk_num")
        listElement = try find("OPENSSL_sk_value")
        new = try find("SSL_new")
        free = try find("SSL_free")
        control = try find("SSL_ctrl")
        setVerify = try find("SSL_set_verify")
        expectHost = try find("SSL_set1_host")
        beClient = try find("SSL_set_connect_state")
        beServer = try find("SSL_set_accept_state")
        shakeHands = try find("SSL_do_handshake")
        end = try find("SSL_shutdown")
        read = try find("SSL_read")
        write = try find("SSL_write")
        outcome = try find("SSL_get_error")
        verifyResult = try find("SSL_get_verify_result")
        verifyText = try find("X509_verify_cert_error_string")
        memoryMethod = try find("BIO_s_mem")
        newBIO = try find("BIO_new")
        freeBuffer = try find("BIO_free")
        writeBuffer = try find("BIO_write")
        clearErrors = try find("ERR_clear_error")
        firstError = try find("ERR_peek_error")
        nextError = try find("ERR_get_error")
        errorText = try find("ERR_reason_error_string")
        // Turn off OpenSSL's cleanup at exit, because other threads may still be inside the library
        // then.
        let start: @convention(c) (UInt64, Object) -> Int32 = try find("OPENSSL_init_ssl")
        guard start(Self.noCleanupAtExit, nil) == 1 else { throw takeFailure() }
    }

    /// Reads a key or a certificate from a PEM block. The caller must free the result. Nil after a
    /// failure.
    func decode(_ block: PEMFile.Block, with decoder: Decoder) -> Object {
        guard let buffer = newBIO(memoryMethod()) else { return nil }
        defer { _ = freeBuffer(buffer) }
        let text = block.text
        guard writeBuffer(buffer, text, Int32(text.count)) == text.count else { return nil }
        // Without a passphrase OpenSSL would ask at the terminal, and wait.
        return decoder(buffer, nil, nil, Self.noPassphrase.utf8Start)
    }

    /// Whether this thread's first error is one that a wrong pre-shared key causes.
    var suggestsWrongKey: Bool { Self.reasonsOfWrongKey.contains(firstError() & Self.reasonMask) }

    /// Takes this thread's errors. The first one is the cause.
    func takeFailure(_ subject: String = "TLS") -> TLSFailure {
        let code = nextError()
        clearErrors()
        // Source: ERR_SYSTEM_FLAG in openssl/err.h. The other bits are `errno` then.
        let text = code >> 31 == 1 ? UnsafePointer(strerror(Int32(code & 0xFFFF))) : errorText(code)
        return TLSFailure(
            description: "\(subject): \(text.map { String(cString: $0) } ?? "unknown error")")
    }
}

extension OpenSSL {
    /// Finds the functions of the library by their names.
    struct Symbols {
        private let library: SharedLibrary
        private let name: String

        init(of name: String) throws(TLSFailure) {
            guard let library = SharedLibrary(name) else {
                throw TLSFailure(description: "TLS needs \(name): install OpenSSL 3 or 4")
            }
            (self.library, self.name) = (library, name)
        }

        func callAsFunction<Call>(_ symbol: String) throws(TLSFailure) -> Call {
            guard let call: Call = library.find(symbol) else {
                throw TLSFailure(description: "\(name) lacks \(symbol): install OpenSSL 3 or 4")
            }
            return call
        }
    }
}
