public import Base

/// The secret with which an app's server authenticates: `rk_` and 32 random bytes in base64url.
///
/// The cluster stores only its hash, so a key outlives every change of the key that signs tokens.
public struct ServerKeyToken: Sendable {
    public static let secretBytes = 32
    private static let prefix: StaticString = "rk_"
    private static let textBytes = 46

    public let text: Bytes

    /// - Parameter secret: `secretBytes` random bytes.
    public init(secret: Bytes) {
        invariant(secret.count == Self.secretBytes, "a key's secret has \(secret.count) bytes")
        text = Bytes("\(Self.prefix)" + Base64URL.encode(secret))
    }

    /// Nil unless `text` has the form of a key.
    public init?(text: Bytes) {
        guard text.count == Self.textBytes,
            text.slice(0..<Self.prefix.utf8CodeUnitCount).equals(Self.prefix)
        else { return nil }
        self.text = text
    }

    /// SHA-256 of the text. The secret is random, so no slow hash is needed.
    public var hash: Bytes { SHA256.hash(text) }
}
