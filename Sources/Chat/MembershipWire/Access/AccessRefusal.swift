public import Base

/// The refusals that only an `AccessCommand` can get.
public enum AccessRefusal: Hashable, Sendable {
    /// What the state of the account does not allow.
    public enum Obstacle: UInt8, Hashable, Sendable, ByteCodable {
        case bot = 0
        case lastWayToLogIn = 1
        case noPassword = 2
        case factorIsOn = 3
        /// The second factor (TOTP) cannot be turned on, because no secret was made for it yet.
        case factorNotBegun = 4
        /// A user may not unlink an identity that an app's server or an import has linked.
        case appsIdentity = 5

        public var reason: String {
            switch self {
            case .bot: "the account is the bot of a server key"
            case .lastWayToLogIn: "the account would be left without a way to log in"
            case .noPassword: "the second factor guards the password, and the account has none"
            case .factorIsOn: "the second factor is on already; turn it off first"
            case .factorNotBegun: "ask for a new secret first"
            case .appsIdentity:
                "an app or an import has given this identity, so only a key unlinks it"
            }
        }
    }

    /// The change needs the password, or a log-in that has only just begun.
    case needsProof
    /// The second factor is on, and the caller has given no one-time code.
    case needsCode
    case wrongCode
    /// After several wrong one-time codes, the caller must wait this long before the next attempt.
    case codesDelayed(milliseconds: UInt32)
    /// After too many wrong codes, only recovery codes work.
    case needsRecoveryCode
    /// The code that was mailed to reset a password or to confirm an address is no longer valid,
    /// because the account has changed since the node checked the code.
    case codeEnded
    /// The assertion, a signed token for logging in, works only once. It was used before or has
    /// expired.
    case assertionUsed
    /// The assertion was issued before the account's log-ins were last ended.
    case assertionTooOld
    /// The account remembers too many used assertions. The first of them expires after this time.
    case tooManyAssertions(milliseconds: UInt32)
    case obstacle(Obstacle)
}

extension AccessRefusal: ByteCodable {
    public func encode(into writer: inout ByteWriter) {
        switch self {
        case .needsProof: writer.write(tag: 0)
        case .needsCode: writer.write(tag: 1)
        case .wrongCode: writer.write(tag: 2)
        case .codesDelayed(let wait): writer.write(tag: 3, wait)
        case .needsRecoveryCode: writer.write(tag: 4)
        case .codeEnded: writer.write(tag: 5)
        case .assertionUsed: writer.write(tag: 6)
        case .assertionTooOld: writer.write(tag: 7)
        case .tooManyAssertions(let wait): writer.write(tag: 8, wait)
        case .obstacle(let obstacle): writer.write(tag: 9, obstacle)
        }
    }

    public init(from reader: inout ByteReader) throws(DecodeFailure) {
        switch try reader.read(UInt8.self) {
        case 0: self = .needsProof
        case 1: self = .needsCode
        case 2: self = .wrongCode
        case 3: self = .codesDelayed(milliseconds: try reader.read())
        case 4: self = .needsRecoveryCode
        case 5: self = .codeEnded
        case 6: self = .assertionUsed
        case 7: self = .assertionTooOld
        case 8: self = .tooManyAssertions(milliseconds: try reader.read())
        case 9: self = .obstacle(try reader.read())
        case let tag: throw reader.unknown("refusal of access", tag: tag)
        }
    }
}
