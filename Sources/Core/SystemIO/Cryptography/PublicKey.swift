public import Base

/// A key that checks the signatures of JSON Web Tokens. Threads may share it, since it never
/// changes.
public final class PublicKey: @unchecked Sendable {
    public enum Algorithm: String, CaseIterable, Sendable {
        case rs256 = "RS256"
        case rs384 = "RS384"
        case rs512 = "RS512"
        case ps256 = "PS256"
        case es256 = "ES256"
        case es384 = "ES384"
        case es512 = "ES512"
        case edDSA = "EdDSA"
    }

    /// Source: EVP_PKEY_ED25519 in openssl/evp.h.
    private static let ed25519: Int32 = 1_087
    /// Source: RSA_PKCS1_PSS_PADDING and RSA_PSS_SALTLEN_DIGEST in openssl/rsa.h.
    private static let pss: (padding: Int32, saltAsLongAsHash: Int32) = (6, -1)

    /// The key's id (`kid`), by which a token names it.
    public let id: Bytes?
    /// The algorithms that a token may name for this key. An RSA key without `alg` has several, and
    /// every other key has one.
    public let algorithms: [Algorithm]
    private let key: OpaquePointer
    private let library: Cryptography

    /// - Parameters:
    ///   - der: a SubjectPublicKeyInfo (RFC 5280 §4.1).
    ///   - name: the `alg` of a JSON Web Key.
    init(
        der: [UInt8], id: Bytes?, onlyFor name: JSONValue? = nil, using library: Cryptography
    ) throws(CryptographyFailure) {
        defer { library.openSSL.clearErrors() }
        let decoded = der.withUnsafeBufferPointer { buffer in
            var start = buffer.baseAddress
            return library.verifying.decode(nil, &start, buffer.count)
        }
        guard let key = decoded else { throw CryptographyFailure("a key is damaged") }
        let possible = Self.algorithms(of: key, library)
        let allowed = possible.filter { name == nil || name?.string == $0.rawValue }
        guard !allowed.isEmpty else {
            library.openSSL.freeKey(key)
            throw CryptographyFailure(
                possible.isEmpty
                    ? "a key must be RSA of 2048 to 8192 bits, P-256, P-384, P-521 or Ed25519"
                    : "alg of a key must be \(possible.map(\.rawValue).joined(separator: " or "))")
        }
        (self.id, self.algorithms, self.key, self.library) = (id, allowed, key, library)
    }

    deinit { library.openSSL.freeKey(key) }

    /// False for an algorithm that is not among the key's own.
    public func isSignature(_ signature: Bytes, of message: Bytes, by algorithm: Algorithm) -> Bool
    {
        guard algorithms.contains(algorithm) else { return false }
        var signature = signature.array
        if let half = SigningCurve.all.first(where: { $0.algorithm == algorithm })?.numberBytes {
            // Source: RFC 7518 §3.4 — r and then s, of a fixed size. OpenSSL takes them in DER.
            guard signature.count == 2 * half else { return false }
            signature = DER.sequence(
                DER.integer(signature[..<half]) + DER.integer(signature[half...]))
        }
        let calls = library.verifying
        guard let context = calls.newContext() else { return false }
        defer { calls.freeContext(context) }
        defer { library.openSSL.clearErrors() }

        // The context owns `options`, so it is not freed here.
        var options: OpenSSL.Object = nil
        guard calls.begin(context, &options, calls.hash(of: algorithm), nil, key) == 1 else {
            return false
        }
        if algorithm == .ps256 {
            // Source: RFC 7518 §3.5. The mask takes the message's hash function by default.
            guard calls.setPadding(options, Self.pss.padding) > 0,
                calls.setSaltBytes(options, Self.pss.saltAsLongAsHash) > 0
            else { return false }
        }
        return calls.verify(context, signature, signature.count, message.array, message.count) == 1
    }

    private static func algorithms(of key: OpaquePointer, _ library: Cryptography) -> [Algorithm] {
        let kind = library.kindOfKey(key)
        switch Cryptography.KeyKind(rawValue: kind) {
        case .rsa:
            guard RSAKey.bitsAllowed.contains(library.verifying.bits(key)) else { return [] }
            return [.rs256, .rs384, .rs512, .ps256]
        case .ellipticCurve:
            let calls = library.curve
            guard let inner = calls.unwrap(key) else { return [] }
            defer { calls.freeKey(inner) }

            let id = calls.curveName(calls.groupOfKey(inner))
            return SigningCurve.all.filter { $0.id == id }.map(\.algorithm)
        case nil: return kind == ed25519 ? [.edDSA] : []
        }
    }
}

/// The calls of libcrypto for public keys of any kind.
struct VerifyingCalls {
    typealias Object = OpenSSL.Object
    typealias Input = Cryptography.Input

    let decode: @convention(c) (Object, UnsafeMutablePointer<Input>, Int) -> Object
    let bits: @convention(c) (Object) -> Int32
    let sha256: @convention(c) () -> Object
    let sha384: @convention(c) () -> Object
    let sha512: @convention(c) () -> Object
    let newContext: @convention(c) () -> Object
    let freeContext: @convention(c) (Object) -> Void
    let begin:
        @convention(c) (Object, UnsafeMutablePointer<Object>, Object, Object, Object) -> Int32
    let setPadding: @convention(c) (Object, Int32) -> Int32
    let setSaltBytes: @convention(c) (Object, Int32) -> Int32
    let verify: @convention(c) (Object, Input, Int, Input, Int) -> Int32

    init(_ symbols: Cryptography.Symbols) throws(CryptographyFailure) {
        decode = try symbols.find("d2i_PUBKEY")
        bits = try symbols.find("EVP_PKEY_get_bits")
        sha256 = try symbols.find("EVP_sha256")
        sha384 = try symbols.find("EVP_sha384")
        sha512 = try symbols.find("EVP_sha512")
        newContext = try symbols.find("EVP_MD_CTX_new")
        freeContext = try symbols.find("EVP_MD_CTX_free")
        begin = try symbols.find("EVP_DigestVerifyInit")
        setPadding = try symbols.find("EVP_PKEY_CTX_set_rsa_padding")
        setSaltBytes = try symbols.find("EVP_PKEY_CTX_set_rsa_pss_saltlen")
        verify = try symbols.find("EVP_DigestVerify")
    }

    /// Nil for EdDSA, which has its hash function built in.
    func hash(of algorithm: PublicKey.Algorithm) -> Object {
        switch algorithm {
        case .rs256, .ps256, .es256: sha256()
        case .rs384, .es384: sha384()
        case .rs512, .es512: sha512()
        case .edDSA: nil
        }
    }
}
