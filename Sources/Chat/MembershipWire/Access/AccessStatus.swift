public import Base
public import ChatTypes

/// What an account has for logging in besides its password, without the secrets: the recovery
/// address, the second factor and the user's ids at apps and identity providers.
public struct AccessStatus: Hashable, Sendable {
    /// Rises with each `AccountEvent`, such as a log-in or a new password.
    public var version: UInt64 = 0
    /// A counter that the signature of each mailed code covers. Raising it invalidates all codes
    /// that were mailed so far.
    public var codesEnded: UInt64 = 0
    /// The e-mail address that gets the codes for resetting the password.
    public var recovery: RecoveryAddress
    /// How many recovery codes are left, each of which replaces the second factor once. Nil while
    /// the second factor is off.
    public var recoveryCodesCount: UInt8?
    /// The oldest first.
    public var identities: [OutsideIdentity] = []

    public init(recovery: RecoveryAddress) { self.recovery = recovery }
}

/// A user's id at an app or at an issuer, such as an OpenID Connect provider. A signed token that
/// names this id (an assertion) logs in to the account.
public struct OutsideIdentity: Hashable, Sendable {
    /// The ids from an issuer consist of this prefix and a SHA-256 in hexadecimal. An issuer that
    /// is configured to share the app's users gives the app's ids instead.
    public static let issuersPrefix = "issuer:"

    /// The id itself.
    public var external: Bytes
    /// The issuer's name in the configuration. Empty for an app, or if it is not known.
    public var issuer = ""
    /// When the identity was linked. Nil if the account was created with this identity.
    public var linked: WallTime?
    /// Whether the user has linked the identity, and not a server key.
    public var isLinkedByUser = false

    public init(_ external: Bytes) { self.external = external }

    /// Whether the id comes from an issuer, and not from an app or an import.
    public var isIssuers: Bool {
        let prefix = Self.issuersPrefix.utf8
        return external.count == prefix.count + 64 && external.array.starts(with: prefix)
    }

    /// Whether the user may unlink the identity. Apps and imports find the account by the ids that
    /// they gave, so the user cannot unlink those.
    public var isUsersOwn: Bool { isLinkedByUser || isIssuers }

    /// The id under which the user sees this identity. It is a hash, because users must not see the
    /// app's own ids.
    public var id: String { HexDigits.encode(SHA256.hash(external).slice(0..<8)) }
}

/// An `AccountEvent` that is reported to hooks, and to the user by e-mail. The node that sent the
/// command also sends this notice.
public struct AccountNotice: Hashable, Sendable {
    public var user: UserID
    public var name: String
    public var event: AccountEvent
    public var version: UInt64
    /// The address from before the event, so that an old address learns that it was replaced.
    public var address: RecoveryAddress
    /// The client's IP address if the event is a log-in; otherwise empty.
    public var ip = ""

    public init(
        _ event: AccountEvent, of account: (user: UserID, name: String), version: UInt64,
        to address: RecoveryAddress
    ) {
        (user, name) = account
        (self.event, self.version, self.address) = (event, version, address)
    }
}

extension AccessStatus: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(version, codesEnded, recovery, recoveryCodesCount, identities)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (version, codesEnded, recovery, recoveryCodesCount, identities) = try reader.readFields()
    }
}

extension OutsideIdentity: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(external, issuer, linked, isLinkedByUser)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        external = try reader.readCounted().detached()
        (issuer, linked, isLinkedByUser) = try reader.readFields()
    }
}

extension AccountNotice: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, name, event, version, address, ip)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, name, event, version, address, ip) = try reader.readFields()
    }
}
