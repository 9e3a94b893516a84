public import Base

/// Something that a user is told of, because it may show that the account was taken over.
public enum AccountEvent: UInt8, CaseIterable, Sendable, ByteCodable, JSONNamed {
    /// A new log-in has begun.
    case logIn = 0
    /// The password was changed.
    case password = 1
    /// The e-mail address was changed.
    case email = 2
    /// The second factor was turned on or off.
    case secondFactor = 3
    /// An outside identity, which is the user's id at an app or an OpenID Connect provider, was
    /// added to the account or removed.
    case identities = 4
    /// Somebody has the password, and has given several wrong one-time codes.
    case wrongCodes = 5

    public var jsonName: String {
        switch self {
        case .logIn: "login"
        case .password: "password"
        case .email: "email"
        case .secondFactor: "totp"
        case .identities: "identities"
        case .wrongCodes: "wrong_otp"
        }
    }
}
