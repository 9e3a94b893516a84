public import Base

/// The secrets that all nodes of a cluster share.
public struct NodeSecrets: Sendable {
    /// Proves to a node that a peer belongs to the same cluster.
    public var cluster: Bytes
    /// Signs tokens.
    public var tokens: Bytes
    /// Other keys whose tokens are accepted, while the key that signs is being replaced.
    public var otherTokens: [Bytes] = []
    /// The token of operators.
    public var admin: Bytes
    /// A token that only reads `/metrics`.
    public var metrics: Bytes?
    /// The superuser of the coordination tree as `user:digest`.
    public var coordinationSuper: Bytes?
    /// The users that can log in to the coordination service by SASL.
    public var coordinationUsers: [CoordinationUser] = []
    /// The keys that sign the requests to hooks, the operator's HTTP endpoints, by the hook's name.
    public var hooks: SortedMap<String, Bytes> = SortedMap()
    /// The secrets that are about to replace some of `hooks`. Each request is signed with both.
    public var nextHooks: SortedMap<String, Bytes> = SortedMap()
    /// What proves the node to each push service, by the provider's name. For Web Push it is a
    /// private key of P-256 as 64 hexadecimal digits, for FCM the service account's file, and for
    /// APNs the `.p8` file.
    public var push: SortedMap<String, Bytes> = SortedMap()
    /// The public half of the Web Push key, as an uncompressed point. Browsers subscribe with it.
    public var webPushPublicKey: Bytes?
    /// The client secrets at OpenID Connect providers, by the issuer's name.
    public var issuers: SortedMap<String, Bytes> = SortedMap()
    /// The shared secrets with which apps' servers sign the JSON Web Tokens (assertions) that log
    /// their users in, by the key id `kid`.
    public var appKeys: SortedMap<String, Bytes> = SortedMap()

    public init(cluster: Bytes, tokens: Bytes, admin: Bytes) {
        self.cluster = cluster
        self.tokens = tokens
        self.admin = admin
    }
}
