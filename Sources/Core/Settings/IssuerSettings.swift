public import Base

/// A server that signs assertions with private keys, such as an OpenID Connect provider.
public struct IssuerSettings: Hashable, Sendable {
    public static let countMaximum = 8

    /// Where its public keys are.
    public enum Keys: Hashable, Sendable {
        case file(String)
        case url(String)
    }

    /// A claim that must have one of these values.
    public struct Demand: Hashable, Sendable {
        public let claim: String
        public let values: [JSONValue]

        public init(claim: String, values: [JSONValue]) {
            self.claim = claim
            self.values = values
        }
    }

    /// How a browser gets an ID token.
    public struct Web: Hashable, Sendable {
        public let title: String
        public let scope: String
        public let authorizationEndpoint: String
        public let tokenEndpoint: String
        /// Whether nodes exchange authorization codes for ID tokens. Configuring a client secret
        /// turns this on as well.
        public var exchangesCodes = false
        /// Whether the client secret goes into the form, and not into `Authorization`.
        public var hasSecretInBody = false

        public init(
            title: String, scope: String, authorizationEndpoint: String, tokenEndpoint: String
        ) {
            self.title = title
            self.scope = scope
            self.authorizationEndpoint = authorizationEndpoint
            self.tokenEndpoint = tokenEndpoint
        }
    }

    /// For log lines and errors. Accounts do not depend on it.
    public let name: String
    /// The claim `iss`.
    public let identifier: String
    /// The claim `aud` must contain one of these. The first is the web client's id.
    public let audiences: [String]
    public let keys: Keys
    public var demands: [Demand] = []
    /// Whether `sub` is the `external` id that server keys and imports use.
    public var sharesUsers = false
    /// The claim that names the user in place of `sub`.
    public var subjectClaim: String?
    /// The claim to try first for the display name.
    public var nameClaim: String?
    /// Whether its access tokens log in, also with `accounts.strict`.
    public var allowsAccessTokens = false
    public var web: Web?

    public init(name: String, identifier: String, audiences: [String], keys: Keys) {
        invariant(!audiences.isEmpty, "issuer \(name) has no audience")
        self.name = name
        self.identifier = identifier
        self.audiences = audiences
        self.keys = keys
    }

    /// These settings for a node that has read `secrets`.
    public func completed(by secrets: NodeSecrets) -> Self {
        var issuer = self
        if secrets.issuers[name] != nil { issuer.web?.exchangesCodes = true }
        return issuer
    }
}
