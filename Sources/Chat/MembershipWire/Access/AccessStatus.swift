public import Base
public import ChatTypes

/// The ways into an account besides its password, without their secrets.
public struct AccessStatus: Hashable, Sendable {
    /// Rises with each `AccountEvent`.
    public var version: UInt64 = 0
    /// How often all mailed codes were ended. Each code covers this number.
    public var codesEnded: UInt64 = 0
    public var recovery: RecoveryAddress
    /// Nil while the second factor is off.
    public var recoveryCodesCount: UInt8?
    /// The oldest first.
    public var identities: [OutsideIdentity] = []

    public init(recovery: RecoveryAddress) { self.recovery = recovery }
}

/// The name of a user at an app or an issuer. An assertion for it logs in to the account.
public struct OutsideIdentity: Hashable, Sendable {
    /// An issuer's ids are this and a SHA-256 in hexadecimal, unless it shares the app's users.
    public static let issuersPrefix = "issuer:"

    public var external: Bytes
    /// The issuer's name in the configuration. Empty for an app, or if it is not known.
    public var issuer = ""
    /// Nil if the account was created with it.
    public var linked: WallTime?
    /// Whether a log-in has linked it, and not a server key.
    public var isLinkedByUser = false

    public init(_ external: Bytes) { self.external = external }

    public var isIssuers: Bool {
        let prefix = Self.issuersPrefix.utf8
        return external.count == prefix.count + 64 && external.array.starts(with: prefix)
    }

    /// Apps and imports find the account by their ids, so its user cannot unlink those.
    public var isUsersOwn: Bool { isLinkedByUser || isIssuers }

    /// Names it to the user, who must not see the app's own ids.
    public var id: String { HexDigits.encode(SHA256.hash(external).slice(0..<8)) }
}

/// An `AccountEvent` for the hooks and the mail. The node that has asked for the command sends it.
public struct AccountNotice: Hashable, Sendable {
    public var user: UserID
    public var name: String
    public var event: AccountEvent
    public var version: UInt64
    /// As it was before the event, so that an old address learns of its replacement.
    public var address: RecoveryAddress
    /// Of a log-in; otherwise empty.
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
