import Base

/// Why a key cannot be used. The text never reveals any of the key.
public struct CryptographyFailure: Error, Hashable, Sendable, CustomStringConvertible {
    public let description: String

    init(_ description: String) { self.description = description }
}

/// The keys and the cipher of the system's OpenSSL. Threads may share it, since it never changes.
public final class Cryptography: @unchecked Sendable {
    typealias Object = OpenSSL.Object
    typealias Input = UnsafePointer<UInt8>?
    typealias Output = UnsafeMutablePointer<UInt8>?
    typealias Count = UnsafeMutablePointer<Int32>

    /// The kinds of keys. Source: EVP_PKEY_RSA and EVP_PKEY_EC in openssl/evp.h.
    enum KeyKind: Int32 {
        case rsa = 6
        case ellipticCurve = 408

        var name: String {
            switch self {
            case .rsa: "an RSA key"
            case .ellipticCurve: "an elliptic-curve key"
            }
        }
    }

    private static let remedy = "install OpenSSL 3 or 4 (the package libssl3 or openssl-libs)"
    /// Source: EVP_CTRL_AEAD_GET_TAG in openssl/evp.h.
    private static let getTag: Int32 = 0x10
    private static let tagBytes = 16

    let openSSL: OpenSSL
    /// libcrypto's functions for elliptic curves, for RSA, and for verifying signatures.
    let curve: CurveCalls
    let rsa: RSACalls
    let verifying: VerifyingCalls
    /// The cipher is looked up once, because a lookup costs more than encrypting a message.
    private let cipher: OpaquePointer
    let kindOfKey: @convention(c) (Object) -> Int32
    private let newCipher: @convention(c) () -> Object
    private let freeCipher: @convention(c) (Object) -> Void
    private let beginCipher: @convention(c) (Object, Object, Input, Input, Object) -> Int32
    private let updateCipher: @convention(c) (Object, Output, Count, Input, Int32) -> Int32
    private let endCipher: @convention(c) (Object, Output, Count) -> Int32
    private let controlCipher: @convention(c) (Object, Int32, Int32, Output) -> Int32
    private let releaseCipher: @convention(c) (Object) -> Void

    public init(library name: String = OpenSSL.cryptoLibraryName) throws(CryptographyFailure) {
        guard let library = SharedLibrary(name) else {
            throw CryptographyFailure("\(name) is missing: \(Self.remedy)")
        }
        do throws(TLSFailure) {
            openSSL = try OpenSSL()
        } catch {
            throw CryptographyFailure(error.description)
        }
        let symbols = Symbols(library: library, name: name)
        curve = try CurveCalls(symbols)
        rsa = try RSACalls(symbols)
        verifying = try VerifyingCalls(symbols)
        kindOfKey = try symbols.find("EVP_PKEY_get_base_id")
        newCipher = try symbols.find("EVP_CIPHER_CTX_new")
        freeCipher = try symbols.find("EVP_CIPHER_CTX_free")
        beginCipher = try symbols.find("EVP_EncryptInit_ex2")
        updateCipher = try symbols.find("EVP_EncryptUpdate")
        endCipher = try symbols.find("EVP_EncryptFinal_ex")
        controlCipher = try symbols.find("EVP_CIPHER_CTX_ctrl")
        releaseCipher = try symbols.find("EVP_CIPHER_free")
        let fetch: @convention(c) (Object, UnsafePointer<CChar>, Object) -> Object =
            try symbols.find("EVP_CIPHER_fetch")
        guard let cipher = fetch(nil, "AES-128-GCM", nil) else {
            throw CryptographyFailure(openSSL.takeFailure("\(name) has no AES-128-GCM").description)
        }
        self.cipher = cipher
    }

    deinit { releaseCipher(cipher) }

    /// AES-128-GCM without associated data: the ciphertext, and then the tag of 16 bytes.
    ///
    /// - Parameters:
    ///   - key: 16 bytes.
    ///   - nonce: 12 bytes. Never use one twice with a key.
    public func encrypt(
        _ plain: [UInt8], key: [UInt8], nonce: [UInt8]
    ) throws(CryptographyFailure) -> [UInt8] {
        guard key.count == 16, nonce.count == 12, let count = Int32(exactly: plain.count) else {
            throw CryptographyFailure(
                "AES-128-GCM needs a key of 16 bytes, a nonce of 12, and less than 2 GiB of text")
        }
        guard let context = newCipher() else { throw takeFailure("cannot encrypt") }
        defer { freeCipher(context) }

        var encrypted = [UInt8](repeating: 0, count: plain.count)
        var tag = [UInt8](repeating: 0, count: Self.tagBytes)
        var written: Int32 = 0
        // GCM buffers no bytes, so `endCipher` writes none.
        guard beginCipher(context, cipher, key, nonce, nil) == 1,
            plain.isEmpty || updateCipher(context, &encrypted, &written, plain, count) == 1,
            endCipher(context, &tag, &written) == 1,
            controlCipher(context, Self.getTag, Int32(Self.tagBytes), &tag) == 1
        else { throw takeFailure("cannot encrypt") }
        return encrypted + tag
    }

    /// The first private key in `pem`. The caller frees it with `openSSL.freeKey`.
    func readKey(_ pem: [UInt8], of kind: KeyKind) throws(CryptographyFailure) -> OpaquePointer {
        let failure = "cannot read a private key in PEM"
        let blocks: [PEMFile.Block]
        do throws(TLSFailure) {
            blocks = try PEMFile(bytes: pem, failure: failure).blocks
        } catch {
            throw CryptographyFailure(error.description)
        }
        guard let block = blocks.first(where: { $0.label.hasSuffix("PRIVATE KEY") }) else {
            throw CryptographyFailure("\(failure): it has no line BEGIN PRIVATE KEY")
        }
        guard !block.isEncrypted else {
            throw CryptographyFailure("the key is encrypted: decrypt it with openssl pkey")
        }
        defer { openSSL.clearErrors() }
        guard let key = openSSL.decode(block, with: openSSL.readKey) else {
            throw CryptographyFailure("\(failure): it is damaged")
        }
        let found = KeyKind(rawValue: kindOfKey(key))
        guard found == kind else {
            openSSL.freeKey(key)
            throw CryptographyFailure(
                "it is \(found?.name ?? "another kind of key"), but must be \(kind.name)")
        }
        return key
    }

    /// Takes this thread's OpenSSL errors, and returns their cause as an error that begins with
    /// `subject`.
    func takeFailure(_ subject: String) -> CryptographyFailure {
        CryptographyFailure(openSSL.takeFailure(subject).description)
    }

    static func digest(of message: [UInt8]) -> [UInt8] { SHA256.hash(Bytes(message)).array }

    /// Finds the functions of libcrypto.
    struct Symbols {
        let library: SharedLibrary
        let name: String

        func find<Call>(_ symbol: String) throws(CryptographyFailure) -> Call {
            guard let call: Call = library.find(symbol) else {
                throw CryptographyFailure("\(name) lacks \(symbol): \(Cryptography.remedy)")
            }
            return call
        }
    }
}
