public import Base

/// The keys in a JSON Web Key Set (RFC 7517 §5), or in a file in PEM.
public struct PublicKeySet: Sendable {
    /// This bounds the work for a token without `kid`, which is tried with all keys.
    private static let keysMaximum = 32
    private static let bytesMaximum = 64 << 10

    public private(set) var keys: [PublicKey] = []
    /// Why the last unusable key was left out. That is no error, because a provider's set may have
    /// keys for other purposes.
    private var omission = "the set is empty"

    /// Why the set is useless; nil if it has a key.
    public var lack: String? { keys.isEmpty ? "no key is usable: \(omission)" : nil }

    public init(json: Bytes, using library: Cryptography) throws(CryptographyFailure) {
        let list: [JSONValue]?
        do throws(JSONFailure) {
            list = try JSONValue.parse(json)["keys"]?.array
        } catch {
            throw CryptographyFailure("it is not JSON of up to 64 KiB: \(error)")
        }
        guard let list, list.count <= Self.keysMaximum else {
            throw CryptographyFailure("\"keys\" must be a list of up to \(Self.keysMaximum) keys")
        }
        for member in list {
            do throws(CryptographyFailure) {
                keys.append(try Self.key(member, library))
            } catch {
                omission = error.description
            }
        }
    }

    public init(file path: String, using library: Cryptography) throws(CryptographyFailure) {
        let bytes = try Self.read(path)
        // A file with a brace is JSON.
        guard bytes.offset(of: UInt8(ascii: "{")) != nil else {
            try self.init(pem: bytes, using: library)
            return
        }
        let text: Bytes
        do throws(TextFile.Failure) {
            text = try TextFile.utf8(bytes)
        } catch { throw CryptographyFailure("it \(error)") }
        try self.init(json: text, using: library)
    }

    private init(pem: Bytes, using library: Cryptography) throws(CryptographyFailure) {
        let blocks: [PEMFile.Block]
        do throws(TLSFailure) {
            blocks = try PEMFile(bytes: pem.array, failure: "it is not PEM").blocks
        } catch {
            throw CryptographyFailure(error.description)
        }
        guard (1...Self.keysMaximum).contains(blocks.count),
            blocks.allSatisfy({ $0.label == "PUBLIC KEY" })
        else {
            throw CryptographyFailure(
                "it must be a JWKS, or 1 to \(Self.keysMaximum) blocks BEGIN PUBLIC KEY as"
                    + " \"openssl pkey -pubout\" writes them")
        }
        for block in blocks {
            guard let der = Base64.decode(Bytes(block.body)), !der.isEmpty else {
                throw CryptographyFailure("key \(keys.count + 1) is not base64")
            }
            keys.append(try PublicKey(der: der.array, id: nil, using: library))
        }
    }

    private static func read(_ path: String) throws(CryptographyFailure) -> Bytes {
        do throws(SystemCallFailure) {
            let file = try OpenFile(path, .read)
            let count = try file.byteCount
            if count <= bytesMaximum { return try file.read(0..<count) }
        } catch {
            throw CryptographyFailure(error.reason)
        }
        throw CryptographyFailure("it has over \(bytesMaximum) bytes")
    }

    private static func key(
        _ member: JSONValue, _ library: Cryptography
    ) throws(CryptographyFailure) -> PublicKey {
        // Only private keys have the member `d`.
        guard member["d"] == nil else { throw CryptographyFailure("a key is private") }
        guard (member["use"]?.string ?? "sig") == "sig",
            member["key_ops"]?.array?.contains(.text("verify")) != false
        else { throw CryptographyFailure("a key is not for signatures") }
        return try PublicKey(
            der: try der(of: member), id: member["kid"]?.bytes, onlyFor: member["alg"],
            using: library)
    }

    /// Source: RFC 7518 §6 and RFC 8037 §2.
    private static func der(of member: JSONValue) throws(CryptographyFailure) -> [UInt8] {
        func number(_ name: StaticString) throws(CryptographyFailure) -> [UInt8] {
            // Some providers pad, against the standard.
            guard let text = member[name]?.string,
                let bytes = Base64URL.decode(text.prefix { $0 != "=" })
            else { throw CryptographyFailure("\(name) of a key must be base64url") }
            return bytes.array
        }
        let unknown = CryptographyFailure("a key must be RSA, P-256, P-384, P-521 or Ed25519")
        switch (member["kty"]?.string, member["crv"]?.string) {
        case ("RSA"?, _):
            let (modulus, exponent) = (DER.integer(try number("n")), DER.integer(try number("e")))
            return DER.publicKey(DER.sequence(modulus + exponent), of: DER.rsa)
        case ("EC"?, let name):
            guard let curve = SigningCurve.all.first(where: { $0.name == name }) else {
                throw unknown
            }
            // Some libraries leave out leading zeros.
            let point = [try number("x"), try number("y")].flatMap {
                [UInt8](repeating: 0, count: max(0, curve.numberBytes - $0.count)) + $0
            }
            // The byte 4 marks an uncompressed point: both x and y follow.
            return DER.publicKey([4] + point, of: curve.der)
        case ("OKP"?, "Ed25519"?): return DER.publicKey(try number("x"), of: DER.ed25519)
        default: throw unknown
        }
    }
}
