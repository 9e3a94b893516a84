/// Work for a log-in at an identity provider (an issuer). Each provider has worker threads of its
/// own, so this work does not wait behind password hashing.
public enum IssuerTask: Hashable, Sendable {
    case signature(SignatureCheck)
    case code(CodeExchange)

    /// The issuer's name in the configuration.
    public var issuer: String {
        switch self {
        case .signature(let check): check.issuer
        case .code(let exchange): exchange.issuer
        }
    }
}

public enum IssuerAnswer: Hashable, Sendable {
    case signature(SignatureCheck.Verdict)
    case code(CodeExchange.Outcome)
}

/// Asks a provider's token endpoint for the ID token of an authorization code.
public struct CodeExchange: Hashable, Sendable {
    /// The reasons never quote the provider or the client.
    public enum Outcome: Hashable, Sendable {
        /// The token is not verified yet.
        case idToken(String)
        case refused(reason: String)
        /// The provider has not decided, so another attempt may work.
        case unavailable(reason: String)
    }

    public let issuer: String
    public let code: String
    /// The code verifier of PKCE (RFC 7636).
    public let verifier: String
    public let redirectURI: String

    public init(issuer: String, code: String, verifier: String, redirectURI: String) {
        self.issuer = issuer
        self.code = code
        self.verifier = verifier
        self.redirectURI = redirectURI
    }
}
