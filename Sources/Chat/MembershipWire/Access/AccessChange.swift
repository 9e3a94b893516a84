public import Base

/// A change that could hand an account to somebody else, or lock its user out.
public enum AccessChange: Hashable, Sendable {
    /// Removes devices, disables or deletes the account, or lets the operator set its password.
    /// Unlike the plain `AccountCommand`, this change can require the user's password, and can
    /// invalidate mailed codes and earlier assertions (signed tokens for logging in).
    case account(AccountCommand.Change)
    case endLogIn(LogInID)
    case endOtherLogIns

    /// Sets the password, and ends all log-ins except the caller's. `replacing` identifies the hash
    /// of the old password, which must not have changed since the node read it.
    case setPassword(hash: Bytes, replacing: PasswordMark)
    /// Sets the password with a mailed reset code. The node has checked the code against the
    /// present password's hash and `AccessStatus.codesEnded`, so neither may have changed since.
    case resetPassword(hash: Bytes, replacing: PasswordMark, codesEnded: UInt64)
    case removePassword

    /// An empty text removes the address.
    case setEmail(String)
    /// Confirms an address with a mailed code. The node has checked the code against this address
    /// and `AccessStatus.codesEnded`.
    case confirmEmail(String, codesEnded: UInt64)

    /// Stores a TOTP secret. The second factor stays off until `enableFactor` brings a valid code
    /// for this secret.
    case beginFactor(secret: Bytes)
    /// Turns the second factor on. `recoveryHashes` are the hashes of the new recovery codes.
    case enableFactor(OneTimeCode, recoveryHashes: [Bytes])
    case removeFactor

    /// Links an outside identity to the account. `external` is the user's id at `issuer`, which is
    /// an identity provider, or empty for an app. `sameAs` names an identity that the account has
    /// already, and that stands for the same person at the same issuer.
    case link(external: Bytes, issuer: String, sameAs: Bytes?)
    /// Removes the outside identity whose `OutsideIdentity.id` is `id`.
    case unlink(id: String)
}

extension AccessChange: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .account(let change): writer.write(tag: 0, change)
        case .endLogIn(let id): writer.write(tag: 1, id)
        case .endOtherLogIns: writer.write(tag: 2)
        case .setPassword(let hash, let mark): writer.write(tag: 3, hash, mark)
        case .resetPassword(let hash, let mark, let count): writer.write(tag: 4, hash, mark, count)
        case .removePassword: writer.write(tag: 5)
        case .setEmail(let text): writer.write(tag: 6, text)
        case .confirmEmail(let text, let count): writer.write(tag: 7, text, count)
        case .beginFactor(let secret): writer.write(tag: 8, secret)
        case .enableFactor(let code, let hashes): writer.write(tag: 9, code, hashes)
        case .removeFactor: writer.write(tag: 10)
        case .link(let external, let issuer, let same):
            writer.write(tag: 11, external, issuer, same)
        case .unlink(let id): writer.write(tag: 12, id)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .account(try reader.read())
        case 1: self = .endLogIn(try reader.read())
        case 2: self = .endOtherLogIns
        case 3: self = try reader.readCase(Self.setPassword)
        case 4: self = try reader.readCase(Self.resetPassword)
        case 5: self = .removePassword
        case 6: self = .setEmail(try reader.readCountedText())
        case 7: self = try reader.readCase(Self.confirmEmail)
        case 8: self = .beginFactor(secret: try reader.readCounted())
        case 9: self = try reader.readCase(Self.enableFactor)
        case 10: self = .removeFactor
        case 11: self = try reader.readCase(Self.link)
        case 12: self = .unlink(id: try reader.readCountedText())
        case let tag: throw reader.unknown("change of access", tag: tag)
        }
    }
}
