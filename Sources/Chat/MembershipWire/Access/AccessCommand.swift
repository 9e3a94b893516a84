public import Base

/// A command that logs in to an account, or changes who can log in.
public enum AccessCommand: Hashable, Sendable {
    /// Like `MembershipCommand.register`, but the e-mail address counts as unverified, and gets no
    /// codes for resetting the password.
    case register(name: String, displayName: String, email: String, hash: Bytes)
    /// A log-in with a password. If the device is nil or is not one of the user's, the log-in
    /// creates a device.
    case logIn(UserID, DeviceID?, PasswordProof, LogInTerms)
    /// The operator asks for a user's tokens. This opens a log-in on a new device, and needs no
    /// second factor. `PasswordMark` identifies the password's hash: the command is refused if the
    /// password has changed meanwhile.
    case issueToken(UserID, PasswordMark)
    /// A log-in with a signed token that the node has verified (see `AssertedUser`). It creates an
    /// account if none has the user's id from that token.
    case assertion(AssertedUser, DeviceID?, LogInTerms)
    /// Exchanges a refresh token for new tokens.
    case refresh(UserID, RefreshUse, LogInTerms)
    case change(UserID, AccessChange, by: Caller)

    /// Whether a node may send the command again when its outcome is unknown.
    var isRepeatable: Bool {
        switch self {
        // Once the client has used the next refresh token, a retry of this one looks like theft and
        // ends the log-in.
        case .refresh: false
        // Deleting or erasing an account twice is harmless. But a second factor's code works once,
        // so a retry with one would count as a wrong code.
        case .change(_, .account(let change), let caller):
            (change == .delete || change == .erase) && caller.proof?.code == nil
        case .register, .logIn, .issueToken, .assertion, .change: false
        }
    }
}

/// The contents of a verified assertion: a JSON Web Token in which an app's server or an identity
/// provider names a user.
public struct AssertedUser: Hashable, Sendable {
    public var user: AppUser
    /// The issuer's name in the configuration. Empty for an app with a shared secret.
    public var issuer = ""
    /// When the assertion was issued: its claim `iat`.
    public var issued: WallTime?
    /// Identifies an assertion that opens only one log-in. Empty for one that may be used again.
    public var fingerprint = Bytes()
    public var expires: WallTime

    public init(_ user: AppUser, until expires: WallTime) {
        self.user = user
        self.expires = expires
    }
}

extension AccessCommand: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .register(let name, let displayName, let email, let hash):
            writer.write(tag: 0, name, displayName, email, hash)
        case .logIn(let user, let device, let proof, let terms):
            writer.write(tag: 1, user, device, proof, terms)
        case .issueToken(let user, let mark): writer.write(tag: 2, user, mark)
        case .assertion(let user, let device, let terms): writer.write(tag: 3, user, device, terms)
        case .refresh(let user, let use, let terms): writer.write(tag: 4, user, use, terms)
        case .change(let user, let change, let caller): writer.write(tag: 5, user, change, caller)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = try reader.readCase(Self.register)
        case 1: self = try reader.readCase(Self.logIn)
        case 2: self = try reader.readCase(Self.issueToken)
        case 3: self = try reader.readCase(Self.assertion)
        case 4: self = try reader.readCase(Self.refresh)
        case 5: self = try reader.readCase(Self.change)
        case let tag: throw reader.unknown("command of access", tag: tag)
        }
    }
}

extension AssertedUser: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        writer.write(user, issuer, issued, fingerprint, expires)
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        (user, issuer, issued, fingerprint, expires) = try reader.readFields()
    }
}
