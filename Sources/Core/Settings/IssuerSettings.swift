public import Base

/// The settings of an issuer: an identity provider, such as one for OpenID Connect. Its users log
/// in with JSON Web Tokens (assertions), which it signs with its private keys.
public struct IssuerSettings: Hashable, Sendable {
    /// The most issuers of a cluster.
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
        /// The title of the issuer's button on the log-in screen.
        public let title: String
        public let scope: String
        public let authorizationEndpoint: String
        public let tokenEndpoint: String
        /// Whether nodes exchange authorization codes for ID tokens. Configuring a client secret
        /// turns this on as well.
        public var exchangesCodes = false
        /// Whether a node sends the client secret to the token endpoint in the request's body, and
        /// not in the header `Authorization`.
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
    /// Whether its users get accounts although the registration is closed. That needs the key
    /// `claims`, even an empty one, because anybody can sign up at a provider such as Google.
    public var createsAccounts = false
    /// Whether the claim `sub` is the user's external id: the app's own id for the user, which
    /// server keys and imports use too.
    public var sharesUsers = false
    /// The claim that names the user in place of `sub`.
    public var subjectClaim: String?
    /// The claim to try first for the display name.
    public var nameClaim: String?
    /// Users may log in only with ID tokens. This allows the issuer's access tokens as well.
    public var allowsAccessTokens = false
    public var web: Web?

    public init(name: String, identifier: String, audiences: [String], keys: Keys) {
        invariant(!audiences.isEmpty, "issuer \(name) has no audience")
        self.name = name
        self.identifier = identifier
        self.audiences = audiences
        self.keys = keys
    }

    /// These settings for a node that has read `secrets`. If they contain a client secret for this
    /// issuer, the node exchanges authorization codes.
    public func completed(by secrets: NodeSecrets) -> Self {
        var issuer = self
        if secrets.issuers[name] != nil { issuer.web?.exchangesCodes = true }
        return issuer
    }
}
