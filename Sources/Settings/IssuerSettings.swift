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
    /// The claim `aud` must have one of them. The first is the web client's id.
    public let audiences: [String]
    public let keys: Keys
    public var demands: [Demand] = []
    /// Whether `sub` is the `external` id that server keys and imports use.
    public var sharesUsers = false
    public var web: Web?

    public init(name: String, identifier: String, audiences: [String], keys: Keys) {
        invariant(!audiences.isEmpty, "issuer \(name) has no audience")
        self.name = name
        self.identifier = identifier
        self.audiences = audiences
        self.keys = keys
    }
}
