public import Base

/// Asks whether a JSON Web Token was signed with a key of an identity provider (an issuer). The
/// worker thread that has the issuer's public keys answers.
public struct SignatureCheck: Hashable, Sendable {
    public enum Verdict: Hashable, Sendable {
        case valid
        case forged
        case unknownKey
        /// The key that `kid` names is for other algorithms than the token's. The text lists them.
        case otherAlgorithm(String)
        /// No cached key fits, and the issuer's present keys cannot be fetched.
        case unavailable
    }

    /// The issuer's name in the configuration.
    public let issuer: String
    public let algorithm: String
    public let keyID: Bytes?
    /// The bytes that the signature covers: the token's header and claims.
    public let signed: Bytes
    public let signature: Bytes

    public init(issuer: String, algorithm: String, keyID: Bytes?, signed: Bytes, signature: Bytes) {
        self.issuer = issuer
        self.algorithm = algorithm
        self.keyID = keyID
        self.signed = signed
        self.signature = signature
    }
}
