/// A private RSA key. Threads may share it, since it never changes.
public final class RSAKey: @unchecked Sendable {
    /// RFC 7518 §3.3 sets the lower bound. The upper one bounds the time of a signature.
    static let bitsAllowed: ClosedRange<Int32> = 2_048...8_192
    /// Source: NID_sha256 in openssl/obj_mac.h.
    private static let sha256: Int32 = 672

    private let key: OpaquePointer
    private let library: Cryptography

    /// - Parameter pem: PKCS #8 or PKCS #1.
    public init(pem: [UInt8], using library: Cryptography) throws(CryptographyFailure) {
        let evpKey = try library.readKey(pem, of: .rsa)
        defer { library.openSSL.freeKey(evpKey) }

        guard let key = library.rsa.unwrap(evpKey) else {
            throw library.takeFailure("cannot read it")
        }
        let bits = library.rsa.bits(key)
        guard Self.bitsAllowed.contains(bits) else {
            library.rsa.free(key)
            throw CryptographyFailure("the key has \(bits) bits, but needs 2048 to 8192")
        }
        self.key = key
        self.library = library
    }

    deinit { library.rsa.free(key) }

    /// RS256 (RFC 7518 §3.3).
    public func sign(_ message: [UInt8]) throws(CryptographyFailure) -> [UInt8] {
        let calls = library.rsa
        let digest = Cryptography.digest(of: message)
        var signature = [UInt8](repeating: 0, count: Int(calls.bits(key) + 7) / 8)
        var count: Int32 = 0
        guard calls.sign(Self.sha256, digest, Int32(digest.count), &signature, &count, key) == 1
        else { throw library.takeFailure("cannot sign") }
        return Array(signature.prefix(Int(count)))
    }
}

/// The calls of libcrypto for RSA.
struct RSACalls {
    typealias Object = OpenSSL.Object

    /// Gets the RSA key out of a general key (EVP_PKEY).
    let unwrap: @convention(c) (Object) -> Object
    let free: @convention(c) (Object) -> Void
    let bits: @convention(c) (Object) -> Int32
    let sign:
        @convention(c) (
            Int32, Cryptography.Input, Int32, Cryptography.Output, Cryptography.Count, Object
        ) -> Int32

    init(_ symbols: Cryptography.Symbols) throws(CryptographyFailure) {
        unwrap = try symbols.find("EVP_PKEY_get1_RSA")
        free = try symbols.find("RSA_free")
        bits = try symbols.find("RSA_bits")
        sign = try symbols.find("RSA_sign")
    }
}
