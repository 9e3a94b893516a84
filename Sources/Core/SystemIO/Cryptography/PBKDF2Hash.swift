import Base
import Glibc

/// A password hash that another system made with PBKDF2 (RFC 8018 §5.2), in one of these forms:
///
///     pbkdf2_sha256$ROUNDS$SALT$KEY              Django
///     pbkdf2:sha256:ROUNDS$SALT$KEY              Werkzeug
///     $pbkdf2-sha256$ROUNDS$SALT$KEY             Passlib; PHC strings have i=ROUNDS
///     $pbkdf2$f=SHA256,w=ROUNDS,l=32$SALT$KEY    Mattermost
public struct PBKDF2Hash: Sendable {
    private typealias Input = UnsafePointer<UInt8>?
    private typealias Derive =
        @convention(c) (
            Input, Int32, Input, Int32, Int32, OpaquePointer?, Int32, UnsafeMutablePointer<UInt8>?
        ) -> Int32

    /// Limits how long checking one log-in can occupy a worker.
    public static let roundsMaximum: Int32 = 5_000_000

    private let digest: String
    private let rounds: Int32
    private let salt: [UInt8]
    /// The key that the right password derives.
    let key: [UInt8]

    /// Nil for any other text.
    public init?(_ text: String) {
        let parts = text.split(separator: "$")
        let words = parts.dropLast(2).joined(separator: ",").lowercased()
            .split { "_:-,=".contains($0) }
        guard words.first == "pbkdf2", let last = parts.last else { return nil }
        // Drop the names of the parameters. What remains is the hash function and the numbers, of
        // which the first is the rounds.
        let values = words.dropFirst().filter { !["f", "w", "i", "l"].contains($0) }
        let digest = values.first { Int32($0) == nil } ?? "sha1"
        let given = parts[parts.count - 2]
        guard ["sha1", "sha256", "sha512"].contains(digest),
            let rounds = values.compactMap({ Int32($0) }).first,
            (1...Self.roundsMaximum).contains(rounds),
            let salt = text.hasPrefix("$") ? Self.bytes(base64: given) : Array(given.utf8),
            let key = text.hasPrefix("pbkdf2:") ? Self.bytes(hex: last) : Self.bytes(base64: last),
            (16...64).contains(key.count)
        else { return nil }
        (self.digest, self.rounds, self.salt, self.key) = (String(digest), rounds, salt, key)
    }

    /// The key that OpenSSL derives from `password`.
    func key(of password: Bytes) throws(SystemCallFailure) -> [UInt8] {
        guard let library = SharedLibrary(OpenSSL.cryptoLibraryName),
            let derive: Derive = library.find("PKCS5_PBKDF2_HMAC"),
            let method: @convention(c) () -> OpaquePointer? = library.find("EVP_\(digest)")
        else { throw SystemCallFailure("dlopen", code: ENOENT, subject: OpenSSL.cryptoLibraryName) }
        var found = [UInt8](repeating: 0, count: key.count)
        let status = derive(
            password.array, Int32(password.count), salt, Int32(salt.count), rounds, method(),
            Int32(key.count), &found)
        guard status == 1 else { throw SystemCallFailure("PKCS5_PBKDF2_HMAC", code: EINVAL) }
        return found
    }

    /// Passlib writes `.` for `+`, and most forms have no padding.
    private static func bytes(base64 text: Substring) -> [UInt8]? {
        let padding = String(repeating: "=", count: (4 - text.count % 4) % 4)
        return Base64.decode(String(text.map { $0 == "." ? "+" : $0 }) + padding)?.array
    }

    private static func bytes(hex text: Substring) -> [UInt8]? {
        let digits = text.compactMap(\.hexDigitValue)
        guard digits.count == text.utf8.count, digits.count % 2 == 0 else { return nil }
        return stride(from: 0, to: digits.count, by: 2).map {
            UInt8(digits[$0] * 16 + digits[$0 + 1])
        }
    }
}
