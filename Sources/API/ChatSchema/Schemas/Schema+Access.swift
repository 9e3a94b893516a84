import Base
import ChatTypes

// The schemas for the security of an account: its log-ins, its second factor, and its outside
// identities. An outside identity is the id by which the app's server or an OpenID Connect provider
// knows the user.

extension Schema {
    public static let oneTimeCode: Schema = text(bytes: 0...128).noting(
        "Six digits of the authenticator app, or a recovery code.")
    public static let accountName: Schema = text(bytes: 1...EmailAddress.bytesMaximum).noting(
        "The account's name, or its confirmed e-mail address.")
    /// The fields with which a user proves that a call does not come from a stolen token.
    public static let proof: Schema = object(
        "Proof",
        [
            "password?": text.noting("Not needed in the first ten minutes of a log-in."),
            "otp?": oneTimeCode,
        ])

    public static let sessionsAnswer: Schema = object(
        "SessionsAnswer",
        [
            "sessions": list(
                object(
                    "ListedLogIn",
                    [
                        "login": text, "device": id, "client?": clientApp, "began?": time,
                        "refreshed?": time, "ip?": text, "current?": flag,
                    ]))
        ])

    public static let linkedIdentity: Schema = object(
        "LinkedIdentity",
        [
            "id": text, "issuer?": text, "linked?": time,
            "external?": text.noting("Only for server keys."),
        ])
    /// Adds an outside identity to an account. The request has an assertion (a signed token that
    /// names the user), a provider's authorization code, or the app's own id for the user.
    public static let linkRequest: Schema = merged(
        "LinkRequest",
        [
            object("AssertionLink", extending: proof, with: ["assertion": text]),
            object("CodeLink", extending: proof, authorizationCode, with: [:]),
            object("ExternalLink", ["external": externalID]),
        ])

    static let accessStatus: Schema = object(
        "AccessStatus",
        [
            "recovery_email?": text.noting("Where reset codes and notices go."),
            "email_confirmed?": flag,
            "unconfirmed_email?": text.noting("The address that a code can confirm."),
            "password?": flag.noting("False for an account without one."), "totp?": flag,
            "recovery_codes_left?": number, "account_version?": number,
        ])
    static let accountFrame: Schema = object(
        "AccountFrame", ["op": word("account"), "change": choice(AccountEvent.self)])
}
