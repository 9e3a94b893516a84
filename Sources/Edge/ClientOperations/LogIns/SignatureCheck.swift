public import Base

/// Asks the worker that has an issuer's public keys whether one of them has made a signature.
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
