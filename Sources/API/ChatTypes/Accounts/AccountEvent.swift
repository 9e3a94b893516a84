public import Base

/// Something that a user is told of, because it may show that the account was taken over.
public enum AccountEvent: UInt8, CaseIterable, Sendable, ByteCodable, JSONNamed {
    case logIn = 0
    case password = 1
    case email = 2
    /// The second factor was turned on or off.
    case secondFactor = 3
    /// An outside identity was linked or unlinked.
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
