import Base

/// What only the shell knows about the process.
public struct NodeVitals: Sendable {
    public var startedAt = Instant(nanoseconds: 0)
    /// The processor time of all threads since the start.
    public var cpu: Duration = .zero
    public var residentBytes: UInt64 = 0
    public var openDescriptorsCount: Int?
    public var descriptorsMaximum: Int?
    public var dataDirectory: String?
    /// The longest iteration of the event loop.
    public var longestTurn: Duration = .zero
    /// The durations of the write-ahead log's syncs.
    public var syncs = Histogram()
    public var memoryBytesMaximum: Int?
    public var pid: Int32 = 0
    /// The node's own certificate, its chain, and the authorities that have signed them. Trusted
    /// authorities that have signed only other nodes' certificates are left out, because those
    /// nodes report them.
    public var certificates: [CertificateInUse] = []
    /// A sentence for each reason why this node would not start again or not rejoin, with its
    /// files as they are now.
    public var restartObstacles: [String] = []
    /// Whether the node needs the key `trustedNetworks` before the upgrade can be finished.
    public var lacksTrustedNetworks: Bool = false
    /// Ascending by name. An optional secret that the node lacks is left out.
    public var secrets: [SecretInUse] = []

    public init() {}
}

/// A certificate that new TLS connections to the node depend on.
public struct CertificateInUse: Hashable, Sendable {
    public enum Role: String, Hashable, Sendable {
        case node
        /// It follows the node's certificate in the same file.
        case chain
        case authority
    }

    public let role: Role
    /// Such as `/CN=chat.example`: printable ASCII, at most 200 bytes, and possibly empty.
    public let subject: String
    public let begin: WallTime
    public let end: WallTime

    public init(role: Role, subject: String, begin: WallTime, end: WallTime) {
        self.role = role
        self.subject = subject
        self.begin = begin
        self.end = end
    }
}

/// The fingerprints of a secret that the node read at its start. They reveal nothing about it.
///
/// Two nodes agree if each accepts what the other signs with. That holds in every step of a
/// rotation.
public struct SecretInUse: Hashable, Sendable {
    /// The name of its file, such as `tokens` or `hook-app`.
    public let name: String
    /// The fingerprint of the secret with which the node signs.
    public let signing: UInt64
    /// The fingerprints that the node accepts, beginning with `signing`. Only `tokens` can have
    /// more than one, and at most three.
    public let accepted: [UInt64]

    public init(name: String, signing: UInt64, alsoAccepted: [UInt64] = []) {
        self.name = name
        self.signing = signing
        accepted = [signing] + alsoAccepted
    }
}
