import Glibc

/// Why TLS is not possible, or a connection has failed.
public struct TLSFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String
}

/// The calls of the system's OpenSSL 3. It is loaded at run time, so programs that use no TLS run
/// without it.
public struct OpenSSL: Sendable {
    typealias Object = OpaquePointer?

    let method: @convention(c) () -> Object
    let newContext: @convention(c) (Object) -> Object
    let freeContext: @convention(c) (Object) -> Void
    let controlContext: @convention(c) (Object, Int32, Int, Object) -> Int
    let setPassphrase: @convention(c) (Object, UnsafeRawPointer) -> Void
    let useCertificates: @convention(c) (Object, UnsafePointer<CChar>) -> Int32
    let useKey: @convention(c) (Object, UnsafePointer<CChar>, Int32) -> Int32
    let checkKey: @convention(c) (Object) -> Int32
    let certificate: @convention(c) (Object) -> Object
    let notAfter: @convention(c) (Object) -> Object
    let splitTime: @convention(c) (Object, UnsafeMutablePointer<tm>) -> Int32
    let trustSystem: @convention(c) (Object) -> Int32
    let trustFile: @convention(c) (Object, UnsafePointer<CChar>) -> Int32
    let new: @convention(c) (Object) -> Object
    let free: @convention(c) (Object) -> Void
    let control: @convention(c) (Object, Int32, Int, UnsafePointer<CChar>?) -> Int
    let setVerify: @convention(c) (Object, Int32, Object) -> Void
    let expectHost: @convention(c) (Object, UnsafePointer<CChar>) -> Int32
    let setBuffers: @convention(c) (Object, Object, Object) -> Void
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
    let newBuffer: @convention(c) (Object) -> Object
    let readBuffer: @convention(c) (Object, UnsafeMutableRawPointer?, Int32) -> Int32
    let writeBuffer: @convention(c) (Object, UnsafeRawPointer?, Int32) -> Int32
    private let nextError: @convention(c) () -> UInt
    private let errorText: @convention(c) (UInt) -> UnsafePointer<CChar>?

    /// The library stays loaded until the process ends.
    public init(library name: String = "libssl.so.3") throws(TLSFailure) {
        guard let library = dlopen(name, RTLD_NOW) else {
            throw TLSFailure(description: "TLS needs \(name): install OpenSSL 3")
        }
        func find<Call>(_ symbol: String) throws(TLSFailure) -> Call {
            guard let address = dlsym(library, symbol) else {
                throw TLSFailure(description: "\(name) lacks \(symbol): install OpenSSL 3")
            }
            return unsafeBitCast(address, to: Call.self)
        }
        method = try find("TLS_method")
        newContext = try find("SSL_CTX_new")
        freeContext = try find("SSL_CTX_free")
        controlContext = try find("SSL_CTX_ctrl")
        setPassphrase = try find("SSL_CTX_set_default_passwd_cb_userdata")
        useCertificates = try find("SSL_CTX_use_certificate_chain_file")
        useKey = try find("SSL_CTX_use_PrivateKey_file")
        checkKey = try find("SSL_CTX_check_private_key")
        certificate = try find("SSL_CTX_get0_certificate")
        notAfter = try find("X509_get0_notAfter")
        splitTime = try find("ASN1_TIME_to_tm")
        trustSystem = try find("SSL_CTX_set_default_verify_paths")
        trustFile = try find("SSL_CTX_load_verify_file")
        new = try find("SSL_new")
        free = try find("SSL_free")
        control = try find("SSL_ctrl")
        setVerify = try find("SSL_set_verify")
        expectHost = try find("SSL_set1_host")
        setBuffers = try find("SSL_set_bio")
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
        newBuffer = try find("BIO_new")
        readBuffer = try find("BIO_read")
        writeBuffer = try find("BIO_write")
        nextError = try find("ERR_get_error")
        errorText = try find("ERR_reason_error_string")
    }

    /// Takes this thread's errors. The first one is the cause.
    func takeFailure(_ subject: String = "TLS") -> TLSFailure {
        let code = nextError()
        while nextError() != 0 {}
        // Source: ERR_SYSTEM_FLAG in openssl/err.h. The other bits are `errno` then.
        let text = code >> 31 == 1 ? UnsafePointer(strerror(Int32(code & 0xFFFF))) : errorText(code)
        return TLSFailure(
            description: "\(subject): \(text.map { String(cString: $0) } ?? "unknown error")")
    }
}
